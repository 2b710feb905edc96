package io.coordkit.txn.tcc;

import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.internal.OpenBranch;
import io.coordkit.txn.internal.TxnCommands;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.TxnNames;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;

/** The key of a branch's row. Its text is the id that operators use, such as {@code order-17/1}. Immutable. */
record BranchKey(String gid, String branch) {
    static BranchKey of(BranchCall call) {
        return new BranchKey(call.gid(), call.branch());
    }

    static BranchKey of(ResultSet row) throws SQLException {
        return new BranchKey(row.getString("gid"), row.getString("branch"));
    }

    static BranchKey parse(String id) {
        int slash = id.lastIndexOf('/');
        if (slash < 0) {
            throw new IllegalArgumentException(
                    "id must be a gid and a branch, such as order-17/1, was '" + LogText.excerpt(id) + "'");
        }
        String branch = id.substring(slash + 1).replace("%2F", "/").replace("%25", "%");
        return new BranchKey(TxnNames.gid(id.substring(0, slash)), TxnNames.branch(branch));
    }

    /** The arguments of {@link TccGuardTable#ONE}. */
    List<String> values() {
        return List.of(gid, branch);
    }

    /** The end of each message which says that this branch needs attention. */
    String whatToDo(boolean isExternal) {
        return "With the participant's settings, run: " + TxnCommands.branch(isExternal, "show", toString());
    }

    @Override
    public String toString() {
        return OpenBranch.id(gid, branch);
    }
}
