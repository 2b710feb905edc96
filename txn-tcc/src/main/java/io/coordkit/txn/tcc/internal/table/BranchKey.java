package io.coordkit.txn.tcc.internal.table;

import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.OpenBranch;
import io.coordkit.txn.internal.TxnCommands;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Operation;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;

/** The key of a branch's row. Its text is the ID that operators use, such as {@code order-17/1}. Immutable. */
public record BranchKey(String gid, String branch) {
    public static BranchKey of(BranchCall call) {
        return new BranchKey(call.gid(), call.branch());
    }

    public static BranchKey of(ResultSet row) throws SQLException {
        return new BranchKey(row.getString("gid"), row.getString("branch"));
    }

    public static BranchKey parse(String id) {
        int slash = id.lastIndexOf('/');
        if (slash < 0) {
            throw new IllegalArgumentException(
                    "id must be a gid and a branch, such as order-17/1, was '" + LogText.excerpt(id) + "'");
        }
        String branch = id.substring(slash + 1).replace("%2F", "/").replace("%25", "%");
        return new BranchKey(TxnNames.gid(id.substring(0, slash)), TxnNames.branch(branch));
    }

    /** The arguments of {@link TccGuardTable#ONE}. */
    public List<String> values() {
        return List.of(gid, branch);
    }

    /**
     * Returns the key of an external call of this branch. Services remember these keys, so the way to compute them never
     * changes. The names contain no spaces. The result is a UUID of version 8 (RFC 9562) with 122 bits of the
     * hash.
     */
    public String idempotencyKey(String scope, Operation of, int generation) {
        String names = String.join(" ", scope, gid, branch, of.name()) + (generation == 0 ? "" : " " + generation);
        String hash = Payload.of(names.getBytes(StandardCharsets.US_ASCII)).sha256();
        long high = HexFormat.fromHexDigitsToLong(hash, 0, 16);
        long low = HexFormat.fromHexDigitsToLong(hash, 16, 32);
        return new UUID((high & ~0xf000L) | 0x8000L, (low & (-1L >>> 2)) | Long.MIN_VALUE).toString();
    }

    /** The end of each message which says that this branch needs attention. */
    public String whatToDo(boolean isExternal) {
        return "With the participant's settings, run: " + TxnCommands.branch(isExternal, "show", toString());
    }

    @Override
    public String toString() {
        return OpenBranch.id(gid, branch);
    }
}
