package io.coordkit.txn.core.internal.participant;

import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;

/**
 * The refusals that only other transactions have caused: by a conflict in a database, or by overload. Coordinators abort
 * with {@link io.coordkit.txn.AbortCode#BUSY}. A business code marks these refusals, because the wire format has a
 * fixed set of kinds.
 */
public final class ConflictRefusals {
    public static final String CODE = "coordkit-conflict";

    private ConflictRefusals() {}

    /** Returns the refusal of the database with that name. */
    public static BranchReply.Refused refusal(String database) {
        return new BranchReply.Refused(BranchReply.Code.BUSINESS, reason(database)).withBusinessCode(CODE);
    }

    /** Returns the reason of the abort, which callers may show to customers. It is stored and compared later. */
    public static String reason(String database) {
        return "database '" + database + "' rolled back its changes because of a conflict with another transaction";
    }

    /** Whether the reply comes from {@link #refusal}. */
    public static boolean isConflict(BranchReply reply) {
        return reply instanceof BranchReply.Refused refused
                && refused.businessCode().equals(CODE);
    }

    /** The refusal of a try that was not begun, because other calls took all the participant's capacity. */
    public static BranchReply.Refused overload(BranchCall call) {
        String reason = "participant '" + call.participant() + "' is busy: too many calls are waiting";
        return new BranchReply.Refused(BranchReply.Code.BUSINESS, reason).withBusinessCode(CODE);
    }
}
