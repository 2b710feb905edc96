package io.coordkit.txn.coordinator.internal;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * What the caller of a run can await in its second phase. Thread-safe.
 *
 * @param answered completes when the first attempt of each branch that is called here has been acknowledged or has
 *     failed
 * @param end completes when the second phase has ended here. The value is true if every branch has acknowledged, and
 *     false if another coordinator carries out the decision
 * @param unacknowledged the participants of the branches that are called here, and have not acknowledged
 */
record StartedPhase(
        CompletableFuture<?> answered, CompletableFuture<Boolean> end, Supplier<List<String>> unacknowledged) {

    /** A second phase for which this coordinator calls no branch. */
    static StartedPhase withoutCalls(boolean isFinished) {
        CompletableFuture<Boolean> end = CompletableFuture.completedFuture(isFinished);
        return new StartedPhase(end, end, List::of);
    }

    /** Also awaits the cancels of the branches that the decision does not include. */
    StartedPhase and(StartedPhase cancels) {
        return new StartedPhase(
                CompletableFuture.allOf(answered, cancels.answered),
                end.thenCombine(cancels.end, (acknowledged, _) -> acknowledged),
                unacknowledged);
    }
}
