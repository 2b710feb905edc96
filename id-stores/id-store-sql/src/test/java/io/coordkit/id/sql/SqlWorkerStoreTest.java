package io.coordkit.id.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.WorkerLease;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.snowflake.SnowflakeIds;
import io.coordkit.id.snowflake.SnowflakeOptions;
import io.coordkit.id.spi.WorkerRecord;
import io.coordkit.testkit.TooLate;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.TcpProxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;

/** The facade with a worker store in a database that its URI selects. */
class SqlWorkerStoreTest {
    private static final MariaDbServer SERVER = Servers.shared().mariaDb();

    private static String url(int port) {
        return "jdbc:mysql://127.0.0.1:" + port + "/facade?sslMode=DISABLED";
    }

    @Test
    void databaseOfTheUri_isUsed_withUserAndPassword() {
        SERVER.createDatabase("facade");
        try (Coordkit kit = open(url(SERVER.port()), "root", "")) {
            SnowflakeIds ids = (SnowflakeIds) kit.ids("order");
            assertThat(ids.inspect(ids.next()).machine()).isEqualTo(ids.worker());
        }
    }

    @Test
    void wrongUserAndUnreachableDatabase_areNamed_andThePasswordIsNot() {
        assertThatThrownBy(() -> open(url(SERVER.port()), "stranger", "s3cret").close())
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("127.0.0.1:" + SERVER.port(), "stranger", "Correct user and password")
                .hasMessageNotContaining("s3cret");
        int unusedPort = FreePort.find();
        assertThatThrownBy(() -> open(url(unusedPort), "root", "s3cret").close())
                .isInstanceOf(BackendUnreachableException.class)
                .hasMessageContaining("127.0.0.1:" + unusedPort)
                .hasMessageNotContaining("s3cret");
    }

    /** After a failover, a connection to the old server may stay open without an answer. */
    @Test
    void renewalOnASilentConnection_endsInTimeForAnotherOne() {
        Properties root = new Properties();
        root.setProperty("user", "root");
        SERVER.createDatabase("silent");
        try (TcpProxy proxy = TcpProxy.to(SERVER.port());
                WorkerLeaseSource source =
                        SqlWorkerLeases.connect("jdbc:mysql://" + proxy.address() + "/silent?sslMode=DISABLED", root)) {
            Duration window = SnowflakeOptions.DEFAULTS.window();
            WorkerLease lease = source.acquire("order", 1, window);
            proxy.cut();

            long end = System.nanoTime() + window.toNanos();
            assertThatThrownBy(lease::renew).isInstanceOf(IdUnavailableException.class);
            TooLate.check(end, "the renewal fails within the window of %s", window);
        }
    }

    /** With useAffectedRows=true, MySQL's driver does not count rows whose values did not change. */
    @Test
    void renewalThatChangesNoValue_succeeds() {
        MysqlDataSource dataSource = new MysqlDataSource();
        dataSource.setUrl(SERVER.createDatabase("affected") + "&useAffectedRows=true");
        SqlWorkerLeases.using(dataSource).close();
        WorkerTable table =
                SqlWorkerLeases.table(IdDatabase.of(dataSource, Optional.empty()), dataSource, "The database");
        Instant now = table.readAll("order", Duration.ofSeconds(1)).now();
        WorkerRecord record = new WorkerRecord("owner", now.plusSeconds(1));
        WorkerRecord other = new WorkerRecord("other", now.plusSeconds(1));
        table.replace("order", 0, null, record, now, Duration.ofSeconds(1));

        assertThat(table.replace("order", 0, record, record, now, Duration.ofSeconds(1)))
                .isTrue();
        assertThat(table.replace("order", 0, other, other, now, Duration.ofSeconds(1)))
                .isFalse();
        assertThat(table.replace("order", 0, record, record, now.plusSeconds(3600), Duration.ofSeconds(1)))
                .as("the store's clock went back")
                .isFalse();
    }

    @Test
    void connectionsWithoutAutoCommit_storeTheLease() {
        MysqlDataSource dataSource = new MysqlDataSource();
        dataSource.setUrl(SERVER.createDatabase("manual"));

        try (WorkerLeaseSource workers = SqlWorkerLeases.using(ManualCommit.from(dataSource))) {
            WorkerLease lease = workers.acquire("order", 2, Duration.ofSeconds(1));
            List<Integer> stored = Jdbi.create((DataSource) dataSource)
                    .withHandle(db -> db.select("SELECT worker FROM coordkit_worker_lease")
                            .mapTo(Integer.class)
                            .list());
            assertThat(stored).containsExactly(lease.worker());
        }
    }

    private static Coordkit open(String uri, String user, String password) {
        Properties properties = new Properties();
        properties.setProperty("coordkit.ids.order.type", "snowflake");
        properties.setProperty("coordkit.ids.order.worker-store", uri);
        properties.setProperty("coordkit.ids.order.window", "PT3S");
        properties.setProperty("coordkit.ids.order.patience", "PT1M"); // a busy machine may delay a renewal
        properties.setProperty("coordkit.ids.order.worker-user", user);
        properties.setProperty("coordkit.ids.order.worker-password", password);
        return Coordkit.open(CoordkitConfig.fromProperties(properties));
    }
}
