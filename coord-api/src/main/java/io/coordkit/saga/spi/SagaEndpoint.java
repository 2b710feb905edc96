package io.coordkit.saga.spi;

import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Connects sagas to a participant, by a local call or by a network client. Thread-safe.
 *
 * <p>Each returned {@code CompletionStage} completes within the endpoint's own call timeout. If the stage fails, the
 * outcome is unknown, and the saga retries the call. If the participant has no capacity for the call, the stage fails
 * with a {@link io.coordkit.txn.ParticipantBusyException}.
 */
public interface SagaEndpoint extends AutoCloseable {

    /**
     * Runs the action of a step, at most once. A duplicate call gets the first answer, with the same result. If the
     * participant's type has no result, a success is answered as "done" without a result.
     *
     * <p>A refusal with the code {@link BranchReply.Code#BUSINESS} is final: the step has not taken effect, and never
     * will, unless the call {@link SagaCall#isForwardOnly}. A refusal with another code says only that this call has
     * changed nothing. Another call for the same step may take effect, so treat the outcome as unknown.
     */
    CompletionStage<TryReply> act(SagaCall call);

    /**
     * Undoes the action of a step, at most once. If the action has not taken effect, the participant only records the
     * call, and refuses the action from then on. Business logic cannot refuse. After a refusal for a technical reason,
     * the step is not compensated.
     *
     * <p>If the call says that {@linkplain SagaCall#isActionDone the action is done}, but the participant has no record of
     * the step, it stores nothing. It refuses with {@link BranchReply.Code#HEURISTIC}, and the saga needs attention.
     */
    CompletionStage<BranchReply> compensate(SagaCall call);

    /**
     * Tells the participant that these sagas, named by their run IDs, have ended, so that it can delete its rows some
     * time later. Call this only after the end is durable, for each participant that a run may have called. Retry it
     * until it is done. Unknown runs are no error.
     *
     * @param participant the name under which the sagas know the participant
     * @param runs 1 to {@link SagaCall#MAX_FORGOTTEN} values of {@link SagaCall#run}
     */
    CompletionStage<BranchReply> forget(String participant, List<String> runs);

    /** Whether the other methods may keep their thread waiting, for example for a database. */
    default boolean mayBlock() {
        return true;
    }

    /** Closes what this endpoint has opened itself. Objects that it was given stay open. Idempotent. */
    @Override
    default void close() {}
}
