package io.coordkit.product.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.product.fixtures.Database;
import io.coordkit.product.fixtures.LoggedLines;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.tcc.TccSteps;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a new user reads in the log. */
@Isolated("reads the lines that all threads log")
@Tag("extended")
class FirstStartTest {
    private static final TccSteps<String, Void> IDLE =
            TccSteps.of((step, request) -> null, (step, request, none) -> {}, (step, request, none) -> {});

    @Test
    void adviceOnAPlainDataSource_isLoggedOnceForEachInstance() {
        DataSource database = Database.POSTGRESQL.create();
        for (int instance = 0; instance < 2; instance++) {
            String log = logOfStart(Coordkit.on(database)
                    .participant(ParticipantType.of("stock", Codec.text()), IDLE)
                    .participant(ParticipantType.of("wallet", Codec.text()), IDLE));

            assertThat(log).containsOnlyOnce("for a locked row").containsOnlyOnce("keeps no spare connection");
        }
    }

    @Test
    void waitForANewWorkerId_isExplained_andOnlyAtTheFirstStart() {
        DataSource database = Database.H2.create();

        assertThat(logOfStart(withSnowflake(database)))
                .containsPattern("IDs 'event': the first ID waits [1-5] s")
                .containsOnlyOnce("coordkit.ids.event.window");
        assertThat(logOfStart(withSnowflake(database))).doesNotContain("the first ID waits");
    }

    /** The server is PostgreSQL, where a function of the test hides the built-in {@code version()}. */
    @ParameterizedTest
    @CsvSource({
        "TiDB, 8.0.11-TiDB-v8.5.3",
        "Vitess, 8.0.30-Vitess",
        "CockroachDB, CockroachDB CCL v25.4.0 (x86_64-pc-linux-gnu)",
        "YugabyteDB, PostgreSQL 11.2-YB-2024.2.0.0-b0 on x86_64-pc-linux-gnu"
    })
    void unsupportedDatabase_isNamedOnce_whicheverComponentsOpen(String product, String version) {
        String shop = reporting(version);
        String log = logOfStart(Coordkit.on(Database.H2.create())
                .set("coordkit.locks.uri", shop)
                .set("coordkit.ids.order.store", shop)
                .set("coordkit.two-phase.databases.shop.jdbc-url", shop)
                .set("coordkit.two-phase.databases.bank.jdbc-url", reporting(version)));

        assertThat(log.lines().filter(line -> line.contains("does not support")))
                .hasSize(2)
                .doesNotHaveDuplicates()
                .allMatch(line -> line.contains(" is " + product + ","));
    }

    private static String reporting(String version) {
        String url = Database.POSTGRESQL.createUrl() + "&currentSchema=public,pg_catalog";
        String function = "CREATE FUNCTION version() RETURNS text LANGUAGE sql AS $$SELECT '" + version + "'$$";
        Jdbi.create(url).useHandle(db -> db.execute(function));
        return url;
    }

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, prepareThreshold=-1, prepareThreshold=1", "MARIADB, maxRows=1000, maxRows=-1"})
    void harmfulOptionOfTheDriver_isRejected(Database kind, String harmful, String harmless) {
        CoordkitSetup setup = withLocksAndTwoPhase(kind.createUrl() + "&" + harmful);
        assertThatThrownBy(setup::open)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(harmful);
        assertThat(logOfStart(withLocksAndTwoPhase(kind.createUrl() + "&" + harmless)))
                .doesNotContain("prepareThreshold", "maxRows", "does not support");
    }

    private static CoordkitSetup withLocksAndTwoPhase(String url) {
        return Coordkit.on(Database.H2.create())
                .set("coordkit.locks.uri", url)
                .set("coordkit.two-phase.databases.shop.jdbc-url", url);
    }

    private static CoordkitSetup withSnowflake(DataSource database) {
        return Coordkit.on(database).set("coordkit.ids.event.type", "snowflake").set("coordkit.ids.event.window", "4s");
    }

    private static String logOfStart(CoordkitSetup setup) {
        try (LoggedLines log = new LoggedLines()) {
            setup.open().close();
            return String.join("\n", log.with(""));
        }
    }
}
