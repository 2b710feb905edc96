package io.coordkit.txn.saga;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.OldRows;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The leases of the processes that run sagas, by the database's clock. One lease covers all sagas of a process. So a
 * renewal never touches a row that the transaction of a long step writes later. Thread-safe.
 */
final class ProcessTable {
    static final String NAME = "coordkit_saga_process";

    /** The beginning of the owner in a row that records a planned close. */
    private static final String CLOSED = "closed:";

    private static final String NO_PLAN = "-";

    private static final Duration CLOSE_MEMORY = Duration.ofDays(7);

    private final QualifiedTable table;
    private final String now;

    ProcessTable(Dialect dialect, QualifiedTable table) {
        this.table = table;
        this.now = dialect.nowMillis();
    }

    /** Renews the lease, and adds the rows that are new or were deleted during a pause. */
    void renew(Statements sql, String owner, Set<String> registered, Duration lease) throws SQLException {
        String until = now + " + " + lease.toMillis();
        if (sql.update("UPDATE " + table + " SET until_ms = " + until + " WHERE owner = ?", owner)
                >= registered.size()) {
            return;
        }
        List<String> stored =
                sql.list(row -> row.getString(1), "SELECT plan FROM " + table + " WHERE owner = ?", owner);
        for (String plan : registered) {
            if (!stored.contains(plan)) {
                sql.update(
                        "INSERT INTO " + table + " (owner, plan, until_ms) VALUES (?, ?, " + until + ")", owner, plan);
            }
        }
    }

    /** Whether the process has ended without a close, by the result of {@link #livingOwners}. */
    static boolean hasDied(String owner, Set<String> living) {
        return !living.contains(owner) && !living.contains(CLOSED + owner);
    }

    /** @param ownsSagas true if steps still hang. Their rows may be locked, so the close is recorded here */
    int leave(Statements sql, String owner, boolean ownsSagas) throws SQLException {
        if (ownsSagas) {
            renew(sql, CLOSED + owner, Set.of(NO_PLAN), CLOSE_MEMORY);
        }
        return sql.update("DELETE FROM " + table + " WHERE owner = ?", owner);
    }

    int deleteExpired(Statements sql) throws SQLException {
        return new OldRows(table, List.of("owner", "plan"), "until_ms < " + now, List.of()).deleteAll(sql);
    }

    Set<String> livingOwners(Statements sql) throws SQLException {
        return living(sql, "owner");
    }

    /** The keys of the definitions that some process can run. */
    Set<String> livingPlans(Statements sql) throws SQLException {
        return living(sql, "plan").stream()
                .filter(plan -> !plan.equals(NO_PLAN))
                .collect(Collectors.toSet());
    }

    private Set<String> living(Statements sql, String column) throws SQLException {
        return Set.copyOf(
                sql.list(row -> row.getString(1), "SELECT " + column + " FROM " + table + " WHERE until_ms > " + now));
    }
}
