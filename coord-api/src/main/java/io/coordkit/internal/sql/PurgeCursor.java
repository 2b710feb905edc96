package io.coordkit.internal.sql;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Finds the old rows of one participant in a table that it shares. Older rows of others may stay there, because their
 * participant was removed or has a longer retention. The cursor remembers how far it has searched, so it reads those
 * rows only once. This needs an index on the time, and each row must get the current time when it ends. Thread-safe.
 */
public final class PurgeCursor {
    private final QualifiedTable table;
    private final List<String> key;
    private final String timeColumn;
    private final String hasEnded;
    private final String participant;

    /** No ended row of the participant has an earlier time. */
    private volatile long earliest;

    /** @param hasEnded an SQL condition for the rows that may be deleted after the retention */
    public PurgeCursor(QualifiedTable table, List<String> key, String timeColumn, String hasEnded, String participant) {
        this.table = table;
        this.key = key;
        this.timeColumn = timeColumn;
        this.hasEnded = hasEnded;
        this.participant = participant;
    }

    private record Found(long oldest, long end) {}

    /**
     * Returns the rows that ended at least that long ago; empty if there are none. The cursor never passes such a row,
     * so it finds the row again if a lock has prevented its deletion.
     */
    public Optional<OldRows> olderThan(Statements sql, Duration retention) throws SQLException {
        String end = sql.dialect().nowMillis() + " - " + retention.toMillis();
        String old = "participant = ? AND " + hasEnded + " AND " + timeColumn + " >= ? AND " + timeColumn + " < " + end;
        String oldest =
                "SELECT " + timeColumn + " FROM " + table + " WHERE " + old + " ORDER BY " + timeColumn + " LIMIT 1";
        Found found = sql.one(
                row -> new Found(row.getLong(1), row.getLong(2)),
                "SELECT COALESCE((" + oldest + "), " + end + "), " + end,
                participant,
                earliest);
        earliest = found.oldest();
        return found.oldest() < found.end()
                ? Optional.of(
                        new OldRows(table, key, old, List.of(participant, found.oldest())).oldestFirst(timeColumn))
                : Optional.empty();
    }
}
