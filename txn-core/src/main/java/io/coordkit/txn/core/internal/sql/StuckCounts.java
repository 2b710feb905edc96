package io.coordkit.txn.core.internal.sql;

import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.OldestRow;
import io.coordkit.txn.internal.AttentionCause;
import io.coordkit.txn.internal.StuckNote;
import io.coordkit.txn.internal.StuckTransactions;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Lets the database count the {@link StuckTransactions}. It reads only the unfinished transactions. */
record StuckCounts(QualifiedTable log) {
    private record Group(String shape, long count, OldestRow oldest) {}

    List<StuckTransactions> count(Statements sql) throws SQLException {
        String shape = "CASE WHEN format <> " + LogRow.FORMAT + " THEN '" + StuckTransactions.UNREADABLE
                + "' WHEN gid LIKE '" + StuckTransactions.REPORT + "%' THEN '" + StuckTransactions.DIVERGED
                + "' WHEN note LIKE '" + StuckNote.FIRST_BRANCH + "%' THEN "
                + sql.dialect().withoutMatches("REPLACE(REPLACE(note, ?, ?), ?, ?)") + " ELSE '' END";
        List<Group> groups = sql.list(
                row -> new Group(row.getString(1), row.getLong(2), OldestRow.parse(row.getString(3))),
                "SELECT shape, COUNT(*), MIN(age) AS oldest FROM (SELECT " + shape
                        + " AS shape, " + OldestRow.sortKey("decided_ms", "gid") + " AS age FROM "
                        + log + " WHERE state IN (1, 2) AND (attention = 1 OR format <> " + LogRow.FORMAT
                        + ")) t GROUP BY shape ORDER BY oldest",
                StuckNote.NEXT_BRANCH,
                StuckTransactions.SEPARATOR,
                StuckNote.END_OF_NAME,
                StuckTransactions.PLAIN_END_OF_NAME,
                StuckTransactions.ERROR);
        List<StuckTransactions> stuck = new ArrayList<>();
        Set<String> causes = new HashSet<>();
        for (Group group : groups) {
            StuckTransactions counted = with(group, "");
            // Each number of attempts is a shape, but only the note of the oldest transaction of a cause is shown.
            if (causes.addAll(
                    counted.causes().stream().map(AttentionCause::text).toList())) {
                String query = "SELECT note FROM " + log + " WHERE gid = ?";
                counted = with(
                        group,
                        sql.first(row -> row.getString(1), query, group.oldest().key())
                                .orElse(""));
            }
            stuck.add(counted);
        }
        return stuck;
    }

    private static StuckTransactions with(Group group, String note) {
        OldestRow oldest = group.oldest();
        return new StuckTransactions(
                group.shape(), group.count(), new AttentionCause.Example(oldest.key(), oldest.time(), note));
    }
}
