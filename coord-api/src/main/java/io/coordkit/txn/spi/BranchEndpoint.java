package io.coordkit.txn.spi;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The transport from a coordinator to a participant: an in-process call or a network client. The participant must get
 * each call unchanged, because the log recognises a branch by the call's values. Thread-safe.
 */
@FunctionalInterface
public interface BranchEndpoint extends AutoCloseable {

    /**
     * Delivers the call to the participant. The returned stage completes with the participant's answer, within the
     * endpoint's own call timeout. If there is no answer, the stage fails. The coordinator then retries the call,
     * because it is unknown whether the participant has executed it.
     *
     * <p>If a participant has no capacity for the call, let the stage fail with a
     * {@link io.coordkit.txn.ParticipantBusyException}.
     */
    CompletionStage<BranchReply> call(BranchCall call);

    /**
     * Delivers a try as {@link #call} does, and also returns its result. A duplicate try returns the same result,
     * whichever of the two methods delivered the first one.
     *
     * <p>By default, this method refuses without delivering the try. So an endpoint that wraps another one must forward
     * this method too.
     *
     * @param call has the operation {@link Operation#TRY}
     */
    default CompletionStage<TryReply> tryForResult(BranchCall call) {
        return CompletableFuture.completedStage(TryReply.of(new BranchReply.Refused(
                BranchReply.Code.UNSUPPORTED,
                call + " asks for a result, but the endpoint " + getClass().getName() + " returns none. If it wraps"
                        + " another endpoint, let it forward tryForResult")));
    }

    /**
     * Whether {@link #call} may keep its thread waiting, for example for a database. If it never does, return false: the
     * coordinator then makes the call on the thread that runs the transaction, and saves a change between threads.
     * Otherwise the coordinator makes the call on a thread of its own, so that the caller's timeout still holds.
     */
    default boolean mayBlock() {
        return true;
    }

    /**
     * Closes what this endpoint has opened itself, such as connections. Objects that it was given stay open.
     * Idempotent.
     */
    @Override
    default void close() {}
}
