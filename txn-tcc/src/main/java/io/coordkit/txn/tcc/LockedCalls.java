package io.coordkit.txn.tcc;

import io.coordkit.lock.MultiHold;
import io.coordkit.txn.core.internal.participant.ParticipantEntry;
import io.coordkit.txn.core.internal.participant.QueuedCall;
import io.coordkit.txn.core.internal.participant.StepLocks;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes the calls of coordinators and of the sweeper to the participant's threads, under the locks that they need.
 *
 * <p>A cancel asks the guard before it waits for locks. Its try may have been refused because a lock is busy, or may
 * still wait for one. Such a cancel runs no business logic, and must not keep its caller waiting for the same lock. The
 * same applies to a retried confirm whose branch is already confirmed. Thread-safe.
 */
final class LockedCalls {
    private final ParticipantEntry entry;
    private final @Nullable StepLocks locks;
    private final boolean locksEnds;

    /**
     * @param locks null if no call needs locks
     * @param locksEnds whether confirms and cancels take the locks of their try
     */
    LockedCalls(ParticipantEntry entry, @Nullable StepLocks locks, boolean locksEnds) {
        this.entry = entry;
        this.locks = locks;
        this.locksEnds = locksEnds;
    }

    /** Call this on the caller's thread. */
    CompletableFuture<TryReply> submit(
            ParticipantBranches branches, BranchCall call, Function<BranchCall, QueuedCall> queued) {
        return branches.withChildren(call, underLocks(branches, call, queued));
    }

    private CompletableFuture<TryReply> underLocks(
            ParticipantBranches branches, BranchCall call, Function<BranchCall, QueuedCall> queued) {
        ParticipantEntry.Arrival arrival = entry.receive(call);
        Function<@Nullable MultiHold, CompletableFuture<TryReply>> step = holds -> arrival.submit(
                queued.apply(call), () -> branches.answer(call, holds), () -> branches.isOvertaken(call));
        boolean isEnd = call.operation() == Operation.CONFIRM || call.operation() == Operation.CANCEL;
        if (locks == null || !(isEnd ? locksEnds : call.operation() == Operation.TRY)) {
            return step.apply(null);
        }
        boolean mayNeedNoLogic = call.operation() == Operation.CANCEL || (isEnd && call.attempt() > 1);
        return mayNeedNoLogic
                ? locks.aroundUnless(call, () -> withoutLogic(branches, call, arrival, queued.apply(call)), step::apply)
                : locks.around(call, step::apply);
    }

    private static CompletionStage<Optional<TryReply>> withoutLogic(
            ParticipantBranches branches, BranchCall call, ParticipantEntry.Arrival arrival, QueuedCall queued) {
        AtomicReference<Optional<TryReply>> answer = new AtomicReference<>(Optional.empty());
        return arrival.submit(queued, () -> {
                    answer.set(branches.endWithoutLogic(call));
                    return TryReply.of(new BranchReply.Done()); // reaches no caller
                })
                .thenApply(_ -> answer.get());
    }

    /** Throws if one of these running calls is known to have lost a lock. */
    void checkLocks(List<BranchCall> calls) {
        if (locks != null) {
            calls.forEach(locks::check);
        }
    }

    void close() {
        if (locks != null) {
            locks.close();
        }
    }
}
