package io.coordkit.txn.http;

import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.txn.CoordinatorContract;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.TccCoordinator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

/** The coordinator contract, with each participant behind the JDK's server. */
@Tag("variant")
class TccHttpCoordinatorContractTest extends CoordinatorContract {
    private final JdbcDataSource database = new JdbcDataSource();
    private final List<AutoCloseable> opened = new ArrayList<>();

    @BeforeEach
    void createDatabase() {
        database.setURL(Servers.shared()
                .h2()
                .createDatabase("log_" + UUID.randomUUID().toString().substring(0, 8)));
    }

    @AfterEach
    void closeServers() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Override
    protected TxnLog openLog() {
        return SqlTxnLog.using(database);
    }

    @Override
    protected Tcc openCoordinator(String name, Duration lease, TxnLog log, Map<String, BranchEndpoint> participants) {
        TccCoordinator.Builder builder = TccCoordinator.builder()
                .log(log)
                .name(name)
                .lease(lease)
                .maxAttempts(20)
                .retry(RetrySchedule.DEFAULTS.withWaits(Duration.ofMillis(20), Duration.ofMillis(200)))
                .callTimeout(Duration.ofSeconds(1));
        participants.forEach((participant, endpoint) -> builder.participant(participant, serve(participant, endpoint)));
        return builder.open();
    }

    private BranchEndpoint serve(String name, BranchEndpoint participant) {
        TxnServer server = Calls.serve(TxnHandler.participants(Map.of(name, participant), Calls.ACCESS));
        BranchEndpoint client = Calls.participant(Calls.url(server.port()));
        opened.add(client);
        opened.add(server);
        return client;
    }
}
