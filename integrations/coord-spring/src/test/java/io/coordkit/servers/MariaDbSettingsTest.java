package io.coordkit.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.outbox.SqlOutbox;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Settings of MariaDB that change which statements it accepts, and what they do. */
@Tag("platform")
@Tag("one-boot")
class MariaDbSettingsTest {
    private static String url() {
        return Servers.shared().mariaDb().createDatabase(Sql.newName())
                + "&sessionVariables=sql_safe_updates=1,auto_increment_increment=2,"
                + "sql_mode='ORACLE,NO_AUTO_VALUE_ON_ZERO'";
    }

    private static HikariDataSource pool() {
        return Sql.pool(url());
    }

    @ParameterizedTest
    @EnumSource
    void partWorks(Part part) throws Exception {
        try (HikariDataSource pool = pool()) {
            part.check(pool, 10);
        }
    }

    @Test
    void twoPhaseCommit_works_andDeletesOldOutcomes() throws Exception {
        String url = url();
        JdbcTemplate database = Sql.at(url);
        database.execute("CREATE TABLE account (cents INT)");
        CoordkitConfig config = CoordkitConfig.fromMap(Map.of(
                "coordkit.two-phase.log", url,
                "coordkit.two-phase.one-phase", "true",
                "coordkit.two-phase.databases.shop.jdbc-url", url));
        try (Coordkit kit = Coordkit.open(config)) {
            kit.twoPhase()
                    .begin("order-1")
                    .timeout(Part.WAIT)
                    .run(tx -> {
                        Sql.execute(tx.connection("shop"), "INSERT INTO account VALUES (1)");
                        return true;
                    })
                    .orElseThrow();
        }
        assertThat(database.update("UPDATE coordkit_xa_outcome SET decided_ms = 1 WHERE gid = 'order-1'"))
                .isOne();
        Coordkit later = Coordkit.open(config);
        try {
            Patiently.await(
                    "the old outcome is deleted",
                    Part.WAIT,
                    () -> database.queryForList("SELECT gid FROM coordkit_xa_outcome")
                            .isEmpty());
        } finally {
            later.close();
        }
    }

    @Test
    void safeUpdates_stillProtectTheApplication() {
        try (HikariDataSource pool = pool()) {
            pool.setMaximumPoolSize(1);
            JdbcTemplate application = new JdbcTemplate(pool);
            application.execute("CREATE TABLE account (cents INT)");
            try (Outbox outbox = SqlOutbox.builder(pool).open()) {
                assertThatThrownBy(() -> outbox.inbox("orders")
                                .once("1", connection -> Sql.execute(connection, "UPDATE account SET cents = 0")))
                        .hasMessageContaining("safe update mode");
                assertThat(outbox.admin().backlogs()).isEmpty();
            }
            assertThat(application.queryForList("SELECT @@sql_safe_updates", Integer.class))
                    .containsExactly(1);
        }
    }
}
