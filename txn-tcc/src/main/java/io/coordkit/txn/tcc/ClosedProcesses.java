package io.coordkit.txn.tcc;

import io.coordkit.internal.sql.OldRows;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.internal.sql.TableState;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The processes that have closed as planned while they retried a confirm or cancel. That call locks the row of its
 * branch, so the process cannot remove itself from {@code BranchNotes.runners}. The next retry does that for it.
 *
 * <p>If the table is missing, a confirm or cancel that still runs at a shutdown counts as a crash of its process.
 *
 * @param found may be unusable, because it comes from a later script. Then no process counts as closed
 */
record ClosedProcesses(TableState found) {
    private static final String TABLE = "coordkit_tcc_closed";
    private static final Duration MEMORY = Duration.ofDays(7);

    static ClosedProcesses open(Statements sql, TableCatalog tables, TableState branches) throws SQLException {
        return new ClosedProcesses(tables.beside(branches.table()).open(sql, TABLE, GuardedParticipant.class));
    }

    /** Records a close, and deletes old records. Returns their number. */
    int add(Statements sql, String process) throws SQLException {
        String now = sql.dialect().nowMillis();
        sql.update("INSERT INTO " + found.table() + " (process, closed_ms) VALUES (?, " + now + ")", process);
        String old = "closed_ms < " + now + " - ?";
        return new OldRows(found.table(), List.of("process"), old, List.of(MEMORY.toMillis())).deleteAll(sql);
    }

    /** Returns those of the processes that have closed. */
    List<String> among(Statements sql, Set<String> processes) throws SQLException {
        if (processes.isEmpty() || !found.isUsable()) {
            return List.of();
        }
        List<String> ids = List.copyOf(processes);
        return sql.list(
                row -> row.getString(1),
                "SELECT process FROM " + found.table() + " WHERE process IN (" + Statements.marks(ids) + ")",
                ids);
    }
}
