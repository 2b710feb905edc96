package io.coordkit.txn.twophase;

import io.coordkit.lock.Hold;
import io.coordkit.lock.MultiHold;
import io.coordkit.txn.core.internal.participant.StepLockOptions;
import io.coordkit.txn.spi.BranchCall;
import java.sql.SQLException;
import org.jdbi.v3.core.Handle;
import org.jspecify.annotations.Nullable;

/**
 * The context in which the business code of an {@link XaParticipant} runs. It gives access to the database transaction,
 * the locks and the coordinator's call. Use it only on the thread that runs the business code, and not after that code
 * has returned.
 */
public final class XaStep {
    private final BranchCall call;
    private final Handle handle;
    private final @Nullable MultiHold holds;

    /**
     * The business code of a participant with a typed request. The rules of {@link XaParticipant.Work} apply.
     *
     * @param <Q> the type of the request
     */
    @FunctionalInterface
    public interface Work<Q> {
        /** Does the work of one branch; see {@link XaParticipant.Work#run}. */
        void run(XaStep step, Q request) throws SQLException;
    }

    XaStep(BranchCall call, Handle handle, @Nullable MultiHold holds) {
        this.call = call;
        this.handle = handle;
        this.holds = holds;
    }

    /** The coordinator's call, with the global ID of the transaction and the ID of the branch. */
    public BranchCall call() {
        return call;
    }

    /** Jdbi's handle on the branch's open transaction. All writes must use it, its connection, or {@link XaDatabase#joining}. */
    public Handle handle() {
        return handle;
    }

    /**
     * Returns a lock that is held around this work; see {@link XaParticipant.Builder#locking}. Pass it to a
     * {@link io.coordkit.sql.SqlFence}, or use its token. Do not close it.
     *
     * @throws IllegalArgumentException if the work holds other locks, but not this one
     * @throws IllegalStateException if the work holds no locks
     */
    public Hold hold(String name) {
        return StepLockOptions.hold(call, holds, name);
    }
}
