package io.coordkit.txn.twophase.outage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.server.TcpProxy;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.TwoPhaseTransaction;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaSources;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server that goes silent holds the caller only for the transaction's timeout, and not for the answer timeout. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TimeoutInSilenceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration LONG = Duration.ofSeconds(30);

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"MariaDB", "PostgreSQL"})
    void silenceAtTheConnect_failsTheBody(String product) throws Exception {
        try (Shop shop = new Shop(product, folder)) {
            shop.proxy.cut();
            assertThatThrownBy(() -> shop.runInTime(tx -> insert(tx, 1)))
                    .isInstanceOf(TxnException.class)
                    .hasMessageContaining("'shop'");
            shop.commit(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"MariaDB", "PostgreSQL"})
    void silenceAtTheBeginOfABranch_failsTheBody(String product) throws Exception {
        try (Shop shop = new Shop(product, folder)) {
            shop.commit(0); // its connection is reused without a check
            shop.proxy.cut();
            assertThatThrownBy(() -> shop.runInTime(tx -> insert(tx, 1)))
                    .isInstanceOf(TxnException.class)
                    .hasMessageContaining("'shop'");
            shop.commit(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"MariaDB", "PostgreSQL"})
    void silenceAfterTheBody_aborts(String product) throws Exception {
        try (Shop shop = new Shop(product, folder)) {
            shop.commit(0);
            assertThat(shop.runInTime(shop::insertAndCut)).isInstanceOf(Outcome.Aborted.class);
            shop.commit(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"MariaDB", "PostgreSQL"})
    void silenceAtTheRollback_passesOnTheFailureOfTheBody(String product) throws Exception {
        try (Shop shop = new Shop(product, folder)) {
            shop.commit(0);
            assertThatThrownBy(() -> shop.runInTime(tx -> {
                        throw new SQLException("Only " + shop.insertAndCut(tx) + " in stock");
                    }))
                    .hasMessageContaining("Only 1 in stock");
            shop.commit(1);
        }
    }

    private static int insert(TwoPhaseTransaction tx, int id) throws SQLException {
        try (Statement statement = tx.connection("shop").createStatement()) {
            return statement.executeUpdate("INSERT INTO item VALUES (" + id + ")");
        }
    }

    /** A coordinator with a single connection for branches, which leads through a proxy. */
    private static final class Shop implements AutoCloseable {
        private final TcpProxy proxy;
        private final TxnLog log;
        private final TwoPhase coordinator;

        Shop(String product, Path folder) throws SQLException {
            SqlServer server = product.equals("MariaDB")
                    ? Servers.shared().mariaDb()
                    : Servers.shared().postgreSql();
            String url = server.createDatabase(
                    "silence_" + UUID.randomUUID().toString().substring(0, 8));
            try (Connection connection = DriverManager.getConnection(url);
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE TABLE item (id INT PRIMARY KEY)");
            }
            proxy = TcpProxy.to(server.port());
            log = FileTxnLog.open(folder);
            coordinator = TwoPhaseCoordinator.builder()
                    .log(log)
                    .database(XaDatabase.of("shop", XaSources.of(url.replace(server.address(), proxy.address())))
                            .withMaxConnections(1))
                    .open();
        }

        int insertAndCut(TwoPhaseTransaction tx) throws SQLException {
            int rows = insert(tx, 1);
            proxy.cut();
            return rows;
        }

        Outcome<Integer> runInTime(TwoPhaseBody<Integer> body) throws InterruptedException {
            long began = System.nanoTime();
            try {
                return coordinator.begin("silent").timeout(TIMEOUT).run(body);
            } finally {
                proxy.mend();
                assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(TIMEOUT.multipliedBy(5));
            }
        }

        /** Succeeds only if the pool has its slot back, and no earlier branch has committed or locked this row. */
        void commit(int id) throws InterruptedException {
            assertThat(coordinator
                            .begin("item-" + id)
                            .timeout(LONG)
                            .awaitPhase2(LONG)
                            .run(tx -> insert(tx, id)))
                    .isInstanceOf(Outcome.Committed.class);
        }

        @Override
        public void close() {
            coordinator.close();
            log.close();
            proxy.close();
        }
    }
}
