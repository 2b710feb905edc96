package io.coordkit.txn.tcc.internal.table;

import io.coordkit.internal.sql.Statements;
import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.BranchIdentity;
import io.coordkit.txn.internal.StoredValues.Value;
import io.coordkit.txn.tcc.internal.table.BranchNotes.Stop;
import io.coordkit.txn.tcc.internal.table.TccGuardRow.State;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The SQL statements on the notes of branches, and those for operators. They work on both tables of participants. */
public record NotesTable(TccGuardColumns layout) {
    /** The conditions for open and for stopped branches. Each has an index, so the ended ones are not read. */
    public static final String OPEN = "due_ms > 0 AND updated_ms <> " + TccGuardTable.NEVER;

    public static final String STOPPED = "state NOT IN (2, 3) AND updated_ms = " + TccGuardTable.NEVER;

    /** Stores the state and the notes of a row that this transaction has locked. */
    public void store(Statements sql, BranchKey key, State state, BranchNotes notes) throws SQLException {
        if (!state.isStopped()) {
            notes.stop = Stop.DOUBT; // forgets the cause of an earlier stop
        }
        sql.update(
                "UPDATE " + layout.table() + " SET " + change(state, notes) + layout.ifNotes(", notes = ?")
                        + TccGuardTable.ONE,
                layout.hasNotes() ? List.of(notes.toBytes()) : List.of(),
                key.values());
    }

    private String change(State state, BranchNotes notes) {
        String now = layout.dialect().nowMillis();
        int code = state == State.TRIED && layout.isExternal() && notes.mustBeRead()
                ? TccGuardRow.OPEN_WITH_NOTES
                : state.code;
        String change = "state = " + code + ", updated_ms = ";
        if (code > TccGuardRow.DOUBT) {
            return change + TccGuardTable.NEVER;
        }
        if (state == State.TRIED) {
            return change + "LEAST(updated_ms, " + now + ")";
        }
        return change + now + ", payload = NULL, due_ms = "
                + (notes.hasChildren ? "COALESCE(due_ms, " + now + ")" : "NULL");
    }

    /** Notes in the row of a running try, which has no other notes yet, that the branch has children. */
    public void markParent(Statements sql, BranchKey key) throws SQLException {
        set(sql, key, "notes = ?", onlyChildren());
    }

    /** Replaces the notes of an ended parent, and takes it off the sweeper's list. Returns false if it has further notes. */
    public boolean finishParent(Statements sql, BranchKey key, BranchNotes notes) throws SQLException {
        return sql.update(
                        "UPDATE " + layout.table() + " SET notes = ?, due_ms = NULL" + TccGuardTable.ONE
                                + " AND notes = ?",
                        notes.toBytes(),
                        key.values(),
                        onlyChildren())
                == 1;
    }

    private static byte[] onlyChildren() {
        BranchNotes notes = new BranchNotes();
        notes.hasChildren = true;
        return notes.toBytes();
    }

    /** Gives a locked branch the decision of its log. The caller then stores the notes. */
    public void noteDecision(Statements sql, StoredBranch branch, State decision) throws SQLException {
        branch.notes().decision = decision;
        if (layout.isExternal()) {
            set(sql, branch.key(), "decision = ?", decision.code);
            storeKeyTime(sql, branch.key(), branch.now());
        }
    }

    /** Stores that a try has succeeded, as an operator says. */
    public void storeSuccess(Statements sql, BranchKey key, Optional<Payload> result) throws SQLException {
        if (layout.isExternal()) {
            set(sql, key, "answer = ?", ExternalCallTable.RESERVED);
        }
        if (result.isPresent()) {
            set(sql, key, "result = ?", result.get().toByteArray());
        }
    }

    public void removeResult(Statements sql, BranchKey key) throws SQLException {
        sql.update("UPDATE " + layout.table() + " SET result = NULL" + TccGuardTable.ONE, key.values());
    }

    /** Lets the memory of an external service count from this time, because the confirm or cancel has a new key. */
    public void storeKeyTime(Statements sql, BranchKey key, Instant time) throws SQLException {
        set(sql, key, "decided_ms = ?", time.toEpochMilli());
    }

    public void storeNextInquiry(Statements sql, BranchKey key, Instant time) throws SQLException {
        set(sql, key, "due_ms = ?", time.toEpochMilli());
    }

    private void set(Statements sql, BranchKey key, String change, Object value) throws SQLException {
        sql.update("UPDATE " + layout.table() + " SET " + change + TccGuardTable.ONE, value, key.values());
    }

    public Optional<StoredBranch> find(Statements sql, BranchKey key) throws SQLException {
        return sql.first(this::branch, select(sql) + TccGuardTable.ONE, key.values());
    }

    public Optional<StoredBranch> lock(Statements sql, BranchKey key) throws SQLException {
        return sql.first(this::branch, select(sql) + TccGuardTable.ONE + " FOR UPDATE", key.values());
    }

    /** Reads the request and the result, where the row has them. An ended branch has no request. */
    public List<Value> values(Statements sql, BranchKey key) throws SQLException {
        String select = "SELECT payload" + (layout.hasResult() ? ", result" : "") + " FROM " + layout.table();
        return sql.first(this::values, select + TccGuardTable.ONE, key.values()).orElse(List.of());
    }

    private List<Value> values(ResultSet row) throws SQLException {
        List<Value> values = new ArrayList<>();
        byte[] request = row.getBytes("payload");
        if (request != null) {
            values.add(new Value("request", Payload.of(request)));
        }
        byte[] result = layout.hasResult() ? row.getBytes("result") : null;
        if (result != null) {
            values.add(new Value("result", Payload.of(result)));
        }
        return List.copyOf(values);
    }

    /** Lists open and stopped branches. */
    public List<StoredBranch> list(Statements sql, Optional<String> participant, BranchKey after, int limit)
            throws SQLException {
        String wanted =
                " AND (gid > ? OR (gid = ? AND branch > ?))" + (participant.isPresent() ? " AND participant = ?" : "");
        List<String> values = new ArrayList<>(List.of(after.gid(), after.gid(), after.branch()));
        participant.ifPresent(values::add);
        return sql.list(
                this::branch,
                select(sql) + " WHERE " + OPEN + wanted + " UNION ALL " + select(sql) + " WHERE " + STOPPED + wanted
                        + " ORDER BY gid, branch LIMIT ?",
                values,
                values,
                limit);
    }

    private String select(Statements sql) throws SQLException {
        layout.salt().read(sql);
        return "SELECT gid, branch, participant, home, coordinator, state, deadline_ms, "
                + layout.dialect().nowMillis() + " AS now_ms" + layout.ifNotes(", notes")
                + layout.ifSentName(", sent_name")
                + (layout.isExternal() ? ", answer, decision" : "") + " FROM " + layout.table();
    }

    private StoredBranch branch(ResultSet row) throws SQLException {
        BranchNotes notes = layout.notes(row);
        boolean isExternal = layout.isExternal();
        BranchKey key = BranchKey.of(row);
        return new StoredBranch(
                key,
                BranchIdentity.of(key.gid(), key.branch())
                        .inLog(row.getString("home"), row.getString("coordinator"))
                        .sentTo(layout.sentName(row)),
                row.getString("participant"),
                row.getString("home"),
                layout.salt().scope(row.getString("home")),
                isExternal,
                layout.state(row),
                isExternal ? row.getInt("answer") : ExternalCallTable.UNKNOWN,
                isExternal ? ExternalCallTable.decision(row) : notes.decision,
                notes,
                Instant.ofEpochMilli(row.getLong("deadline_ms")),
                Instant.ofEpochMilli(row.getLong("now_ms")),
                List.of());
    }
}
