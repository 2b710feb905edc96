package io.coordkit.txn.tcc;

import io.coordkit.lock.Hold;
import io.coordkit.lock.MultiHold;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.core.internal.participant.StepLockOptions;
import io.coordkit.txn.spi.BranchCall;
import java.sql.Connection;
import org.jdbi.v3.core.Handle;
import org.jspecify.annotations.Nullable;

/**
 * The context of one step of a TCC participant: a try, a confirm or a cancel. It gives the step's code access to the
 * local database transaction, the locks and the coordinator's call. Use it only on the step's thread, and not after the
 * step has returned.
 *
 * <p>Actions that you register with Jdbi's {@code afterCommit} or {@code afterRollback} run after the transaction, and
 * before the participant sends its reply. They cannot use the step's handle. They do not run if the process dies first,
 * or if the result of the commit is unknown. If one action throws, the exception is logged, and the remaining actions
 * do not run.
 */
public final class StepContext {
    private final BranchCall call;
    private final Handle handle;
    private final @Nullable MultiHold holds;

    /** Null in a confirm or cancel. */
    private final @Nullable ChildCalls children;

    StepContext(BranchCall call, Handle handle, @Nullable MultiHold holds, @Nullable ChildCalls children) {
        this.children = children;
        this.call = call;
        this.handle = handle;
        this.holds = holds;
    }

    /** The transaction ID. */
    public String gid() {
        return call.gid();
    }

    /** The coordinator's call, with the ID of the branch and the reason of a cancel. */
    public BranchCall call() {
        return call;
    }

    /** Jdbi's handle on the step's local transaction. It rejects commit and rollback. */
    public Handle handle() {
        return handle;
    }

    /** The connection of the step's local transaction. It rejects commit and rollback. */
    public Connection connection() {
        return handle.getConnection();
    }

    /**
     * Runs the try of a participant in another service, as a child of this try. Coordkit confirms or cancels the child
     * together with this branch. Declare the child as for a transaction of this service, and let the child ask this
     * service for outcomes. See {@code docs/guides/transactions.md#call-chains}.
     *
     * <p>This try keeps its connection and its row locks while it waits. If the call throws, this try is rolled back,
     * even if it catches the exception.
     *
     * @return the child's result; null if its type has none
     * @throws io.coordkit.txn.RefusedException if the child refuses, or if the transaction's deadline has passed
     * @throws io.coordkit.txn.TxnException if the child does not answer. The coordinator then retries this try
     * @throws IllegalStateException in a confirm, a cancel or the try of a child; if the child is not declared, or runs
     *     in this service; and after 16 calls
     */
    public <Q, R> R callChild(ParticipantType<Q, R> child, Q request) {
        if (children == null) {
            throw new IllegalStateException(
                    "Only a try can call a child. Coordkit confirms and cancels the children itself, so "
                            + "remove callChild from " + call);
        }
        return children.call(child, request);
    }

    /**
     * Returns a lock that is held around this try; see {@link io.coordkit.CoordkitSetup#locking}. Pass it to a
     * {@link io.coordkit.sql.SqlFence}, or use its token. Do not close it.
     *
     * @throws IllegalArgumentException if the try holds other locks, but not this one
     * @throws IllegalStateException if the try holds no locks, and in a confirm or cancel. A fence is only for the try
     */
    public Hold hold(String name) {
        return StepLockOptions.hold(call, holds, name);
    }
}
