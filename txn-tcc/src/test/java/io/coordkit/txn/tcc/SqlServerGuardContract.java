package io.coordkit.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.internal.sql.TableState;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.txn.ParticipantContract;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.internal.table.TccGuardColumns;
import io.coordkit.txn.tcc.internal.table.TccGuardRow;
import io.coordkit.txn.tcc.internal.table.TccGuardTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.statement.PreparedBatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** At the server's own isolation level, with 16 connections at once. */
@SuppressWarnings("NullAway.Init") // startOn, before all tests
abstract class SqlServerGuardContract extends ParticipantContract {
    private static HikariDataSource pool;
    private static LockClient locks;
    /** The clause that makes a column of this database case-sensitive. */
    private static String binary;

    final EffectRows business = new EffectRows(database(), binary, REFUSE, this::mustFail, this::mustCommitEarly);

    static DataSource database() {
        return pool;
    }

    static void startOn(SqlServer server) {
        startOnMySql(server.createDatabase("guarded_participant"));
    }

    static void startOnMySql(String url) {
        start(url, "COLLATE utf8mb4_bin", "CREATE PROCEDURE commit_early() COMMIT");
    }

    /** The server looks for deadlocks soon, because the tests cause many. */
    static void startOnPostgreSql(String url) {
        start(
                url + "&options=-c%20deadlock_timeout=20ms",
                "COLLATE \"C\"",
                "CREATE PROCEDURE commit_early() LANGUAGE plpgsql AS 'BEGIN COMMIT; END'");
    }

    private static void start(String url, String clause, String procedure) {
        binary = clause;
        locks = MemoryLocks.create().connect();
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(url);
        config.setMaximumPoolSize(20);
        pool = new HikariDataSource(config);
        Jdbi.create(pool).useHandle(handle -> handle.execute(procedure));
    }

    @AfterAll
    static void stop() {
        locks.close();
        pool.close();
    }

    @Override
    protected BranchEndpoint openParticipant(InquiryEndpoint inquiries) {
        return business.withResults(pool, this::nextResult, this::receivedResult)
                .threads(16)
                .reservationTtl(Duration.ofSeconds(1))
                .asks("home", inquiries)
                .open();
    }

    @Override
    protected boolean takesLocks() {
        return true;
    }

    @Override
    protected BranchEndpoint openLockingParticipant(InquiryEndpoint inquiries) {
        return business.withResults(pool, this::nextResult, this::receivedResult)
                .locking(locks, Duration.ofMinutes(1), payload -> List.of("stock"))
                .reservationTtl(Duration.ofMillis(200))
                .asks("home", inquiries)
                .open();
    }

    @Override
    protected Runnable holdLockOfSteps() throws InterruptedException {
        return locks.mutex("stock").acquire(Duration.ofMinutes(1))::close;
    }

    /** A purge that waited for the locked row would keep new tries from inserting their rows on MySQL and MariaDB. */
    @Test
    void aPurge_doesNotWaitForALockedReservation() throws Exception {
        int ended = 2_500;
        try (Handle handle = Jdbi.open(pool)) {
            PreparedBatch rows =
                    handle.prepareBatch("INSERT INTO coordkit_tcc_guard (gid, branch, participant, state, epoch,"
                            + " payload_hash, home, coordinator, deadline_ms, inquiries, seen, updated_ms)"
                            + " VALUES ('Purged', ?, 'purging', ?, 1, '', 'home', 'first/1', 0, 0, 1, 1)");
            for (int i = 0; i < ended; i++) {
                rows.add("ended-" + i, TccGuardRow.State.CONFIRMED.code);
            }
            rows.add("locked", TccGuardRow.State.TRIED.code);
            handle.useTransaction(same -> rows.execute());
            Statements sql = Statements.on(handle.getConnection());
            QualifiedTable guard = TableCatalog.of(sql, Optional.empty()).find(sql, TccGuardTable.NAME);
            ReservationTable table = new ReservationTable(
                    new TccGuardColumns(sql.dialect(), TableState.read(sql, guard, GuardedParticipant.class)),
                    "purging");
            Runnable unlock = lock("Purged", "locked");
            try {
                assertThat(table.purge(sql, Duration.ofDays(1), 2 * ended)).isEqualTo(ended);
            } finally {
                unlock.run();
            }
            assertThat(handle.execute("DELETE FROM coordkit_tcc_guard WHERE gid = 'Purged'"))
                    .isEqualTo(1);
        }
    }

    @Override
    protected Runnable lock(String gid, String branch) {
        return business.lock(gid, branch);
    }

    @Override
    protected int effects(String gid, String branch, Operation operation) {
        return business.count(gid, branch, operation);
    }
}
