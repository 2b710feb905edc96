package io.coordkit.txn.tcc.internal.table;

import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableState;
import io.coordkit.txn.Payload;
import java.sql.SQLException;
import java.util.List;

/**
 * The children in call chains that have not acknowledged the end of their parents. The parent's row in the guard table
 * has the decision, and {@link BranchNotes#hasChildren} says whether this table must be read.
 *
 * @param found may be unusable, because it comes from a later script. Then no try can call a child
 */
public record ChildTable(TableState found) {
    public static final String NAME = "coordkit_tcc_child";

    private static final String OF_PARENT = " WHERE gid = ? AND parent = ?";

    /** One child. Its participant has the name under which the parent's service has declared it. */
    public record Child(String branch, String participant, Payload request) {
        @Override
        public String toString() {
            return "child '" + participant + "' (branch " + branch + ")";
        }
    }

    public void add(Statements sql, BranchKey parent, Child child) throws SQLException {
        sql.update(
                "INSERT INTO " + found.table() + " (gid, parent, branch, participant, payload) VALUES (?, ?, ?, ?, ?)",
                parent.values(),
                child.branch(),
                child.participant(),
                child.request().toByteArray());
    }

    /** Reads with locks, so that no replica or snapshot hides a child. */
    public List<Child> lock(Statements sql, BranchKey parent) throws SQLException {
        return read(sql, parent, " FOR UPDATE");
    }

    public List<Child> list(Statements sql, BranchKey parent) throws SQLException {
        return read(sql, parent, "");
    }

    private List<Child> read(Statements sql, BranchKey parent, String locking) throws SQLException {
        found.require("A branch with children");
        return sql.list(
                row -> new Child(row.getString(1), row.getString(2), Payload.of(row.getBytes(3))),
                "SELECT branch, participant, payload FROM " + found.table() + OF_PARENT + " ORDER BY branch" + locking,
                parent.values());
    }

    /** Looks for a child that this transaction has added. A plain read would begin the snapshot of the business logic. */
    public boolean has(Statements sql, BranchKey parent, String branch) throws SQLException {
        return sql.first(
                        _ -> true,
                        "SELECT 1 FROM " + found.table() + OF_PARENT + " AND branch = ? FOR UPDATE",
                        parent.values(),
                        branch)
                .isPresent();
    }

    public void remove(Statements sql, BranchKey parent, Child child) throws SQLException {
        sql.update("DELETE FROM " + found.table() + OF_PARENT + " AND branch = ?", parent.values(), child.branch());
    }
}
