package io.coordkit.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.concurrent.SharedPoll;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.tcc.internal.table.TccGuardColumns;
import io.coordkit.txn.tcc.internal.table.TccGuardTable;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/** The purge of a guard table with many rows. */
@Tag("extended")
class PostgreSqlPurgeTest {
    private static final Duration RETENTION = Duration.ofDays(1);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final String ROWS_READ =
            "SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_xact_user_tables WHERE relname = 'coordkit_tcc_guard'";

    private final PGSimpleDataSource source = new PGSimpleDataSource();
    private final Connection connection;
    private final Statements sql;
    private final ReservationTable table;

    /** Every fourth row is old. Old and new rows are mixed, as they are when their space has been reused. */
    PostgreSqlPurgeTest() throws SQLException {
        source.setUrl(Servers.shared()
                .postgreSql()
                .createDatabase("purge_" + UUID.randomUUID().toString().replace("-", "")));
        connection = source.getConnection();
        sql = Statements.on(connection);
        QualifiedTable guard =
                TableCatalog.of(sql, Optional.empty()).create(sql, TccGuardTable.NAME, GuardedParticipant.class);
        table = new ReservationTable(
                new TccGuardColumns(sql.dialect(), TableState.read(sql, guard, GuardedParticipant.class)), "stock");
        sql.update("ALTER TABLE coordkit_tcc_guard SET (autovacuum_enabled = false)");
        sql.update("INSERT INTO coordkit_tcc_guard SELECT n, '1', 'stock', 2, 1, '', NULL, 'home', 'first/1', 0, NULL,"
                + " 0, 1, CASE WHEN n % 4 = 0 THEN 1 ELSE " + sql.dialect().nowMillis()
                + " END FROM generate_series(1, 20000) n");
        sql.update("ANALYZE coordkit_tcc_guard");
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    private long number(String query) throws SQLException {
        return sql.one(row -> row.getLong(1), query);
    }

    /** The statistics still say that old rows are everywhere. */
    @Test
    void aPurge_afterTheOldRowsAreGone_readsNoRows() throws SQLException {
        connection.setAutoCommit(false); // the server's counters stay in the session until the transaction ends
        assertThat(table.purge(sql, RETENTION, 10_000)).isEqualTo(5_000);
        long before = number(ROWS_READ);

        assertThat(table.purge(sql, RETENTION, 100)).isZero();

        assertThat(number(ROWS_READ) - before).isLessThan(100);
    }

    @Test
    void oldRowsOfARemovedParticipant_stay_andAreReadOnlyOnce() throws SQLException {
        sql.update("UPDATE coordkit_tcc_guard SET participant = 'bonus' WHERE updated_ms = 1");
        sql.update("UPDATE coordkit_tcc_guard SET updated_ms = 2 WHERE gid IN ('1', '2')");
        sql.update("VACUUM ANALYZE coordkit_tcc_guard");
        connection.setAutoCommit(false);
        assertThat(table.purge(sql, RETENTION, 1)).isOne();
        long before = number(ROWS_READ);

        assertThat(table.purge(sql, RETENTION, 1)).isOne();
        assertThat(table.purge(sql, RETENTION, 1)).isZero();

        assertThat(number(ROWS_READ) - before).isLessThan(100);
        assertThat(table.purge(sql, Duration.ZERO, 20_000))
                .as("own rows that become old later")
                .isEqualTo(14_998);
        assertThat(number("SELECT COUNT(*) FROM coordkit_tcc_guard")).isEqualTo(5_000);
    }

    @Test
    void aLockedRow_isDeletedByALaterPurge() throws SQLException {
        try (Connection other = source.getConnection()) {
            other.setAutoCommit(false);
            Statements.on(other).update("UPDATE coordkit_tcc_guard SET seen = 2 WHERE gid = '4'");
            assertThat(table.purge(sql, RETENTION, 10_000)).isEqualTo(4_999);
            assertThat(table.purge(sql, RETENTION, 10_000)).isZero();
            other.rollback();
        }
        assertThat(table.purge(sql, RETENTION, 10_000)).isOne();
    }

    @Test
    void aBacklog_isDeletedInPortions_oneEachSecond() throws SQLException {
        String oldRows = "SELECT COUNT(*) FROM coordkit_tcc_guard WHERE updated_ms = 1";

        AtomicLong slow = new AtomicLong();
        SqlClient client = new SqlClient(source, "The participant's database");
        var _ = client.start(Optional.empty(), (session, tables) -> true);
        SqlExecutor database = client.sqlExecutor(ConnectionUse.USER_CODE, StatementTimeouts.MINUTE);
        ReservationSweeper sweeper = new ReservationSweeper(
                database,
                table,
                new SharedPoll(System::nanoTime),
                Map.of(),
                client.threads(),
                (due, call) -> {},
                Duration.ofMinutes(1),
                RETENTION,
                () -> slow.addAndGet(SECOND.toNanos()));
        long began = System.nanoTime();

        sweeper.start();
        try {
            Patiently.await("three portions", SECOND.multipliedBy(15), () -> rowsLeft(oldRows) <= 2_000);
        } finally {
            sweeper.stop();
        }

        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThanOrEqualTo(SECOND.multipliedBy(3));
    }

    private long rowsLeft(String query) {
        try {
            return number(query);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
