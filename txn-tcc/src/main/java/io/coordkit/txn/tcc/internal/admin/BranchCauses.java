package io.coordkit.txn.tcc.internal.admin;

import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.OldestRow;
import io.coordkit.txn.internal.AttentionCause;
import io.coordkit.txn.tcc.internal.table.BranchAdvice;
import io.coordkit.txn.tcc.internal.table.BranchKey;
import io.coordkit.txn.tcc.internal.table.NotesTable;
import io.coordkit.txn.tcc.internal.table.StoredBranch;
import io.coordkit.txn.tcc.internal.table.TccGuardColumns;
import io.coordkit.txn.tcc.internal.table.TccGuardRow.State;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lets the database count the branches that need attention. It reads the same rows as {@link NotesTable#list}. */
record BranchCauses(TccGuardColumns layout) {
    /** The lines of the notes before the last error. They have only a few different values. */
    private static final String HEAD =
            "SUBSTRING(SUBSTRING(notes FROM 1 FOR GREATEST(0, POSITION('error ' IN notes) - 1)) FROM 1 FOR 200)";

    private record Group(String participant, String cause, long count, OldestRow oldest) {}

    /**
     * Counts the branches by their cause.
     *
     * @param participant empty for all participants of the table
     */
    public List<AttentionCause> count(Statements sql, Optional<String> participant) throws SQLException {
        String open = "SELECT participant, state, CASE WHEN deadline_ms < "
                + layout.dialect().nowMillis() + " - " + BranchAdvice.OVERDUE.toMillis()
                + " THEN 1 ELSE 0 END AS overdue, "
                + OldestRow.sortKey("LEAST(updated_ms, deadline_ms)", "gid, ' ', branch") + " AS age"
                + layout.ifNotes(", " + HEAD + " AS notes") + " FROM " + layout.table() + " WHERE "
                + (participant.isPresent() ? "participant = ? AND " : "");
        String columns = "participant, state, overdue" + layout.ifNotes(", notes");
        List<String> names = participant.stream().toList();
        List<Group> groups = sql.list(
                this::group,
                "SELECT " + columns + ", COUNT(*) AS items, MIN(age) AS oldest FROM (" + open + NotesTable.OPEN
                        + " UNION ALL " + open + NotesTable.STOPPED + ") b GROUP BY " + columns + " ORDER BY oldest",
                names,
                names);
        List<AttentionCause> causes = new ArrayList<>();
        for (Group group : groups) {
            if (!group.cause().isEmpty()) {
                // Each number of failures is a group, but only the oldest branch of a cause is shown.
                boolean isFirst =
                        causes.stream().noneMatch(known -> known.text().equals(group.cause()));
                String[] parts = group.oldest().key().split(" ", 2);
                BranchKey key = new BranchKey(parts[0], parts[1]);
                Optional<StoredBranch> branch = isFirst ? new NotesTable(layout).find(sql, key) : Optional.empty();
                AttentionCause.Example oldest = new AttentionCause.Example(
                        key.toString(),
                        group.oldest().time(),
                        branch.map(StoredBranch::lastError).orElse(""));
                causes.add(new AttentionCause(
                        group.cause(), AttentionCause.Kind.CHECK, group.participant(), group.count(), oldest));
            }
        }
        return causes;
    }

    private Group group(ResultSet row) throws SQLException {
        String participant = row.getString("participant");
        State state = layout.state(row);
        return new Group(
                participant,
                BranchAdvice.sharedCause(
                        participant, layout.isExternal(), state, layout.notes(row), row.getInt("overdue") == 1),
                row.getLong("items"),
                OldestRow.parse(row.getString("oldest")));
    }
}
