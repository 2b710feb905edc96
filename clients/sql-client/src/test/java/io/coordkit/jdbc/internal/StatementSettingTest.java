package io.coordkit.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.jdbc.internal.TestDatabase.Kind;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A setting that travels with a statement must reach it, however pgjdbc sends the two. */
class StatementSettingTest {
    private static final Duration LIMIT = Duration.ofSeconds(7);
    private static final String SETTING = "SELECT current_setting(?)";

    /** By default, the driver prepares a statement on the server at its fifth use. */
    private static final int USES = 8;

    @ParameterizedTest
    @CsvSource({
        "prepareThreshold=5, true",
        "stringtype=unspecified, true",
        "stringtype=unspecified, false",
        "stringtype=unspecified&autosave=always&cleanupSavepoints=true, true",
        "preferQueryMode=simple, true",
        "preferQueryMode=simple&autosave=always, false",
        "preferQueryMode=extendedForPrepared, true",
        "preferQueryMode=extendedCacheEverything, true"
    })
    void setting_appliesToItsStatements_andLeavesNoTransaction(String options, boolean autoCommit) throws SQLException {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        try (HikariDataSource pool = new TestDatabase(database.url() + "&" + options).hikari(1)) {
            pool.setAutoCommit(autoCommit);
            SqlExecutor executor = TestDatabase.executor(pool);
            for (int use = 1; use <= USES; use++) {
                assertThat(executor.once(StatementSettingTest::failThenWrite)).isEqualTo("0");
                assertThat(database.number("SELECT n FROM t")).isEqualTo(use);
            }
        }
    }

    /** Returns the value of the setting afterwards. */
    private static String failThenWrite(SqlSession sql) throws SQLException {
        String inside = sql.waitingAtMost(LIMIT, () -> {
            assertThatThrownBy(() -> sql.update("INSERT INTO t VALUES (1, 0)")).hasMessageContaining("t_pkey");
            assertThat(sql.update("UPDATE t SET n = n + 1")).isEqualTo(1);
            return sql.one(row -> row.getString(1), SETTING, "lock_timeout");
        });
        assertThat(inside).isEqualTo("7s");

        sql.inTransaction(() -> {
            sql.sendingFirst(sql.dialect().limitLockWait(LIMIT), () -> sql.update("UPDATE t SET n = -1"));
            sql.rollback();
            return true;
        });
        return sql.one(row -> row.getString(1), SETTING, "lock_timeout");
    }
}
