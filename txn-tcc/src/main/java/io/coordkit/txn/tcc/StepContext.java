package io.coordkit.txn.tcc;

import io.coordkit.lock.Hold;
import io.coordkit.lock.MultiHold;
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

    StepContext(BranchCall call, Handle handle, @Nullable MultiHold holds) {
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
