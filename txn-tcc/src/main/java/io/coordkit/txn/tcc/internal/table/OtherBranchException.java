package io.coordkit.txn.tcc.internal.table;

import io.coordkit.txn.internal.BranchIdentity;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A call has met the row of another branch with the same gid and number. Its local transaction must roll back. */
public final class OtherBranchException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final Logger log = LoggerFactory.getLogger(OtherBranchException.class);

    private final transient BranchReply.Refused refusal;
    private final boolean isForeign;

    OtherBranchException(BranchCall call, TccGuardRow found) {
        this.refusal = found.branch().refuse(call, found.difference());
        this.isForeign = found.difference().isForeign() && !isOwnReservation(call, found);
    }

    /** Whether only the participant's own name differs. After a rename, no participant would ask about that row. */
    private static boolean isOwnReservation(BranchCall call, TccGuardRow found) {
        return found.state() == TccGuardRow.State.TRIED
                && !found.branch().sentName().isEmpty()
                && found.branch().compare(BranchIdentity.of(call)) == BranchIdentity.Difference.NONE;
    }

    @Override
    public String getMessage() {
        return refusal.reason();
    }

    /**
     * Returns the answer to the call. If the row belongs to another log or participant, a cancel succeeds: the row has
     * refused its try, and also refuses a late one. Only the row's own log can say how the row ends.
     *
     * @param makeDue lets the row's participant ask that log without waiting for the TTL
     */
    public TryReply answer(BranchCall call, Runnable makeDue) {
        if (call.operation() != Operation.CANCEL) {
            return TryReply.of(refusal);
        }
        makeDue.run();
        if (!isForeign) {
            return TryReply.of(refusal);
        }
        log.warn("{}. This cancel has no effect. The other branch ends as its own log says", refusal.reason());
        return TryReply.of(new BranchReply.Done());
    }
}
