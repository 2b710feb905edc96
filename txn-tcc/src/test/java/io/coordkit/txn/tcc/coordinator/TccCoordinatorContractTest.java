package io.coordkit.txn.tcc.coordinator;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.txn.CoordinatorContract;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.TccCoordinator;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;

class TccCoordinatorContractTest extends CoordinatorContract {
    private final DataSource database =
            emptyDatabase("tcc_log_" + UUID.randomUUID().toString().replace('-', '_'));

    /** The log's database; a new one for each test. */
    DataSource emptyDatabase(String name) {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL(Servers.shared().h2().createDatabase(name));
        return source;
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
                .retry(RetrySchedule.DEFAULTS.withWaits(ofMillis(20), ofMillis(200)))
                .callTimeout(ofSeconds(1));
        participants.forEach(builder::participant);
        return builder.open();
    }
}
