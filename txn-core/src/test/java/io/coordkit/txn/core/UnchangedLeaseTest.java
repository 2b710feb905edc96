package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.spi.TxnLog;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The session's clock stands still, so a renewal changes nothing, and the driver counts no row. */
class UnchangedLeaseTest {
    private static final Duration LEASE = Duration.ofSeconds(10);

    @Test
    void renewal_succeedsUntilTheCoordinatorLeaves_withUseAffectedRows() {
        String name = "lease_" + UUID.randomUUID().toString().substring(0, 8);
        MysqlDataSource source = new MysqlDataSource();
        source.setUrl(Servers.shared().mariaDb().createDatabase(name)
                + "&useAffectedRows=true&sessionVariables=timestamp=1800000000");
        try (TxnLog log = SqlTxnLog.using(source)) {
            String coordinator = log.join("first", LEASE).coordinator();
            assertThat(log.renew(coordinator, LEASE)).isPresent();

            log.leave(coordinator);
            assertThat(log.renew(coordinator, LEASE)).isEmpty();
        }
    }
}
