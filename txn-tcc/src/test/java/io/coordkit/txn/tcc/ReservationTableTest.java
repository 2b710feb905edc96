package io.coordkit.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.internal.sql.TableState;
import io.coordkit.txn.tcc.internal.table.BranchKey;
import io.coordkit.txn.tcc.internal.table.NotesTable;
import io.coordkit.txn.tcc.internal.table.TccGuardColumns;
import io.coordkit.txn.tcc.internal.table.TccGuardTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;

class ReservationTableTest {
    /** Participants have few open reservations, but the rows of all branches of the last 8 days. */
    @Test
    void openReservations_areFoundByAnIndex() throws Exception {
        Jdbi.create("jdbc:h2:mem:" + UUID.randomUUID()).useHandle(handle -> {
            Statements sql = Statements.on(handle.getConnection());
            QualifiedTable guard =
                    TableCatalog.of(sql, Optional.empty()).create(sql, TccGuardTable.NAME, GuardedParticipant.class);
            handle.execute("INSERT INTO coordkit_tcc_guard SELECT 'gid-' || x, '1', 'stock', 2, 1, '', NULL, 'home',"
                    + " 'first/1', 0, NULL, 0, 1, x, NULL, NULL, NULL FROM SYSTEM_RANGE(1, 1000)");
            handle.execute("UPDATE coordkit_tcc_guard SET state = 1, due_ms = 5 WHERE gid = 'gid-7'");
            handle.execute("SET QUERY_STATISTICS TRUE");
            ReservationTable table = new ReservationTable(
                    new TccGuardColumns(sql.dialect(), TableState.read(sql, guard, GuardedParticipant.class)), "stock");
            assertThat(table.open(sql, 10)).extracting(Reservation::gid).containsExactly("gid-7");
            assertThat(table.due(sql, 10))
                    .extracting(due -> due.reservation().gid())
                    .containsExactly("gid-7");
            assertThat(table.withoutDue(sql, 10)).accepts("payments").rejects("stock");
            assertThat(table.withoutDue(sql, 1)).as("a full page").rejects("payments", "stock");
            List<String> queries = sql.list(
                    row -> row.getString(1),
                    "SELECT SQL_STATEMENT FROM INFORMATION_SCHEMA.QUERY_STATISTICS WHERE SQL_STATEMENT LIKE 'SELECT %due_ms > 0%'"
                            + " AND SQL_STATEMENT NOT LIKE '%STATISTICS%'");
            assertThat(queries).hasSize(3);
            for (String query : queries) {
                Object[] arguments = query.contains("participant = ?") ? new Object[] {"stock", 10} : new Object[] {10};
                assertThat(handle.select("EXPLAIN ANALYZE " + query, arguments)
                                .mapTo(String.class)
                                .one())
                        .containsIgnoringCase("ix_coordkit_tcc_guard_due")
                        .containsPattern("scanCount: [1-3]\\b");
            }
        });
    }

    @Test
    void thePurge_keepsAParentThatWaitsForItsChild() throws Exception {
        Jdbi.create("jdbc:h2:mem:" + UUID.randomUUID()).useHandle(handle -> {
            Statements sql = Statements.on(handle.getConnection());
            QualifiedTable guard =
                    TableCatalog.of(sql, Optional.empty()).create(sql, TccGuardTable.NAME, GuardedParticipant.class);
            handle.execute("INSERT INTO coordkit_tcc_guard SELECT 'gid-' || x, '1', 'stock', 2, 1, '', NULL, 'home',"
                    + " 'first/1', 0, NULL, 0, 1, x, NULL, NULL, NULL FROM SYSTEM_RANGE(1, 3)");
            TccGuardColumns layout =
                    new TccGuardColumns(sql.dialect(), TableState.read(sql, guard, GuardedParticipant.class));
            new NotesTable(layout).markParent(sql, new BranchKey("gid-2", "1"));

            assertThat(new ReservationTable(layout, "stock").purge(sql, Duration.ofDays(1), 10))
                    .isEqualTo(2);
            assertThat(handle.select("SELECT gid FROM coordkit_tcc_guard")
                            .mapTo(String.class)
                            .list())
                    .containsExactly("gid-2");
        });
    }
}
