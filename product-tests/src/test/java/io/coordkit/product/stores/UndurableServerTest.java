package io.coordkit.product.stores;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.lock.sql.SqlLocks;
import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.server.MariaDbServer;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The startup fails where a crash of the server can lose commits or prepared branches. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UndurableServerTest {
    private static final String SETTING = "coordkit.require-durable";
    private static final String FLUSH = "innodb_flush_log_at_trx_commit";

    private MariaDbServer server;

    @BeforeAll
    void start() {
        server = MariaDbServer.start("--log-bin=bin");
    }

    @AfterAll
    void stop() {
        server.close();
    }

    private String databaseWith(String settings) throws SQLException {
        String url = server.createDatabase("d" + UUID.randomUUID().toString().replace("-", ""));
        Database.execute(source(url), "SET GLOBAL " + FLUSH + " = 1, sync_binlog = 1, binlog_format = ROW");
        Database.execute(source(url), "SET GLOBAL " + settings);
        return url;
    }

    private static DataSource source(String url) {
        MysqlDataSource source = new MysqlDataSource();
        source.setURL(url);
        return source;
    }

    @Test
    void withoutAFlush_eachComponentIsRejected_unlessTheRiskIsAccepted() throws SQLException {
        DataSource database = source(databaseWith(FLUSH + " = 0"));

        for (Consumer<Coordkit> use : List.<Consumer<Coordkit>>of(
                kit -> kit.locks(), kit -> kit.ids("order").next(), kit -> kit.tcc(), kit -> kit.outbox())) {
            isRejectedUnlessAccepted(() -> Coordkit.on(database), use, FLUSH + " = 1");
        }
    }

    @Test
    void aComponentWithoutSettings_acceptsTheRiskByASystemProperty() throws SQLException {
        String url = databaseWith(FLUSH + " = 0");

        assertThatThrownBy(() -> SqlLocks.connect(url)).hasMessageContainingAll(SETTING, "system properties");
        System.setProperty(SETTING, "false");
        try {
            SqlLocks.connect(url).close();
        } finally {
            System.clearProperty(SETTING);
        }
    }

    @ParameterizedTest
    @CsvSource({
        FLUSH + " = 2, " + FLUSH + " = 1",
        "sync_binlog = 0, sync_binlog = 1",
        "binlog_format = STATEMENT, binlog_format=ROW"
    })
    void aRiskForBranches_stopsOnlyTwoPhaseCommit(String setting, String remedy) throws SQLException {
        String url = databaseWith(setting);
        DataSource durable = Database.H2.create();

        isRejectedUnlessAccepted(() -> Coordkit.on(durable).xaDatabase("north", Database.xa(url)), kit -> {}, remedy);
        use(Coordkit.on(source(url)), Coordkit::tcc);
    }

    @Test
    void theLogOfTwoPhaseCommit_mustSurviveItsMachineToo() throws SQLException {
        DataSource log = source(databaseWith(FLUSH + " = 2"));
        String durable = Database.MARIADB.createUrl();

        isRejectedUnlessAccepted(
                () -> Coordkit.on(log).xaDatabase("north", Database.xa(durable)), kit -> {}, FLUSH + " = 1");
    }

    @Test
    void twoFlushesOfMariaDb_needNoSynchronizedBinaryLog() throws SQLException {
        String url = databaseWith(FLUSH + " = 3, sync_binlog = 0");

        use(Coordkit.on(source(url)).xaDatabase("north", Database.xa(url)), Coordkit::twoPhase);
    }

    private static void isRejectedUnlessAccepted(Supplier<CoordkitSetup> setup, Consumer<Coordkit> use, String remedy) {
        assertThatThrownBy(() -> use(setup.get(), use))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(remedy, SETTING + "=false");
        use(setup.get().set(SETTING, "false"), use);
    }

    private static void use(CoordkitSetup setup, Consumer<Coordkit> use) {
        try (Coordkit kit = setup.open()) {
            use.accept(kit);
        }
    }
}
