package io.coordkit.txn.core.internal.participant;

import io.coordkit.internal.admission.FairShares;
import io.coordkit.internal.admission.SharedPool;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.internal.ClosingException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.spi.TxnProposal;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * How a call to a participant waits for a thread or a permit. Only new work is turned away: tries and actions. Work
 * that ends a branch waits for as long as it takes. Immutable.
 *
 * @param call names the call in messages
 * @param kind the calls of one kind have one of the {@link FairShares}
 * @param key equal for the retries of a call
 * @param undoes the key of the try or the action that this call undoes
 */
public record QueuedCall(Object call, Object kind, Object key, Optional<Object> undoes, Duration maxWait) {
    private static final int MAX_WAITING = 10_000;

    /** Retries of confirms and cancels have a share of their own, because they are likely to hang again. */
    private static final String REPEAT = "repeat";

    /** For a try whose deadline seems to have passed. The participant's clock may be ahead of the log's. */
    private static final Duration WAIT_WITHOUT_CLOCK = Duration.ofSeconds(1);

    /** Half of the time for which a saga waits for an answer by default. */
    private static final Duration ACTION_WAIT = Duration.ofMillis(2_500);

    public static QueuedCall of(BranchCall call) {
        return of(call, kind(call));
    }

    /** For a confirm or a cancel that follows from an outcome query. */
    public static QueuedCall afterInquiry(BranchCall call) {
        return of(call, REPEAT);
    }

    private static QueuedCall of(BranchCall call, Object kind) {
        Optional<Object> undoes =
                call.operation() == Operation.CANCEL ? Optional.of(key(call, Operation.TRY)) : Optional.empty();
        return new QueuedCall(call, kind, key(call, call.operation()), undoes, maxWait(call, Instant.now()));
    }

    private static Object key(BranchCall call, Operation operation) {
        return List.of(call.gid(), call.branch(), call.participant(), operation, call.origin(), call.payload());
    }

    private static Object kind(BranchCall call) {
        return call.attempt() == 1 || isNewWork(call) ? call.operation() : REPEAT;
    }

    /** A try waits for half of the time until its deadline. The other half is for its work, and for later tries. */
    public static Duration maxWait(BranchCall call, Instant now) {
        if (!isNewWork(call)) {
            return FairShares.NO_LIMIT;
        }
        Duration left = Collections.min(List.of(Duration.between(now, call.deadline()), TxnProposal.MAX_TIMEOUT));
        return left.isNegative() ? WAIT_WITHOUT_CLOCK : Duration.ofMillis(left.toMillis() / 2);
    }

    static boolean isNewWork(BranchCall call) {
        return call.operation() == Operation.TRY || call.operation() == Operation.CAN_COMMIT;
    }

    public static QueuedCall action(SagaCall call) {
        return new QueuedCall(
                call,
                List.of(call.sagaName(), call.step()),
                List.of(call.run(), call.step()),
                Optional.empty(),
                ACTION_WAIT);
    }

    public static QueuedCall compensation(SagaCall call) {
        QueuedCall action = action(call);
        return new QueuedCall(
                call, new Undo(action.kind), new Undo(action.key), Optional.of(action.key), FairShares.NO_LIMIT);
    }

    private record Undo(Object action) {}

    public static QueuedCall forgetting(List<String> runs) {
        return new QueuedCall(
                "The end of " + runs.size() + " sagas",
                "forget",
                Set.copyOf(runs),
                Optional.empty(),
                FairShares.NO_LIMIT);
    }

    /**
     * Completes {@code hasTurn} with true on one of the threads, or with false if the call is turned away. Add the work
     * to that future first, so that it runs on that thread.
     *
     * @param share the kind of work in this pool
     */
    public void enqueue(SharedPool threads, Object share, CompletableFuture<Boolean> hasTurn) {
        if (threads.waiting(share) >= MAX_WAITING) {
            hasTurn.complete(false);
        } else if (!threads.execute(share, () -> hasTurn.complete(true), maxWait, () -> hasTurn.complete(false))) {
            hasTurn.completeExceptionally(closed());
        }
    }

    /** After a takeover, attempts count from 1 again. */
    boolean isFirstConfirm() {
        return kind == Operation.CONFIRM && call instanceof BranchCall branch && branch.epoch() == 1;
    }

    TxnException closed() {
        return new ClosingException(call, "participant", null);
    }

    /** Refuses a try, so that its caller hears "busy" at once. Every other call fails, and is retried. */
    TryReply turnAway() {
        if (call instanceof BranchCall branch && isNewWork(branch)) {
            return TryReply.of(ConflictRefusals.overload(branch));
        }
        throw new ParticipantBusyException(call + ": the participant is busy, and too many calls are waiting", null);
    }

    @Override
    public String toString() {
        return call.toString();
    }
}
