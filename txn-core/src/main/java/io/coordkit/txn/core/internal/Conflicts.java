package io.coordkit.txn.core.internal;

import io.coordkit.txn.spi.BranchReply;

/**
 * The refusal of a database that has rolled back its branch because of a concurrent transaction. The coordinator aborts
 * with {@link io.coordkit.txn.AbortCode#BUSY}. The kinds of refusal are released, so a business code marks this one. It
 * is never sent over the network.
 */
public final class Conflicts {
    private static final String CODE = "coordkit-conflict";

    private Conflicts() {}

    /** Returns the refusal of the database with that name. */
    public static BranchReply.Refused refusal(String database) {
        return new BranchReply.Refused(BranchReply.Code.BUSINESS, reason(database)).withBusinessCode(CODE);
    }

    /** Returns the reason of the abort, which callers may show to customers. */
    public static String reason(String database) {
        return "database '" + database + "' rolled back its changes because of a conflict with another transaction";
    }

    /** Whether the reply comes from {@link #refusal}. */
    public static boolean isConflict(BranchReply reply) {
        return reply instanceof BranchReply.Refused refused
                && refused.businessCode().equals(CODE);
    }
}
