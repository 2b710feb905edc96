package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.sql.StatementSetting;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.core.internal.sql.LogTable;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The statements that run all the time read only the rows that they need, whatever the statistics say. */
@Tag("extended")
class PostgreSqlLargeLogTest {
    private final Connection connection = DriverManager.getConnection(Servers.shared()
            .postgreSql()
            .createDatabase("large_log_" + UUID.randomUUID().toString().replace("-", "")));
    private final Statements sql = Statements.on(connection);
    private final LogTable log;

    /** Every third transaction is aborted, and three of four are old. They are mixed, as after their space was reused. */
    PostgreSqlLargeLogTest() throws SQLException {
        log = new LogTable(
                sql.dialect(),
                TableCatalog.of(sql, Optional.empty()).ensure(sql, LogTable.NAME, SqlTxnLog.class),
                true,
                true,
                StatementSetting.NONE);
        sql.update("ALTER TABLE coordkit_txn_log SET (autovacuum_enabled = false)");
        sql.update("INSERT INTO coordkit_txn_log SELECT n, 2, 3 + n % 3 / 2, 1, 'first/1', '',"
                + " CASE WHEN n % 4 > 0 THEN n ELSE " + sql.dialect().nowMillis()
                + " END, 0, 0, '', '' FROM generate_series(1, 20000) n");
        sql.update("ANALYZE coordkit_txn_log");
        connection.setAutoCommit(false); // the server's counters stay in the session until the transaction ends
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    private long rowsRead() throws SQLException {
        return sql.one(
                row -> row.getLong(1),
                "SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_xact_user_tables WHERE relname = 'coordkit_txn_log'");
    }

    @Test
    void aPurge_afterTheOldRowsAreGone_readsNoRows() throws SQLException {
        assertThat(log.purge(sql, Duration.ofDays(1), 20_000)).isEqualTo(15_000);
        long before = rowsRead();

        assertThat(log.purge(sql, Duration.ofDays(1), 100)).isZero();

        assertThat(rowsRead() - before).isLessThan(100);
    }

    @Test
    void finishing_readsNoOtherUnfinishedTransactions() throws SQLException {
        sql.update("UPDATE coordkit_txn_log SET state = 1 WHERE gid LIKE '1___'");
        long before = rowsRead();

        assertThat(log.finish(sql, List.of("1001", "1002", "1003", "1004", "1005")))
                .isEqualTo(5);

        assertThat(rowsRead() - before).isLessThan(100);
    }
}
