package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.admission.FairShares;
import io.coordkit.internal.admission.ShareLimit;
import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.LogText;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordObserver;
import io.coordkit.time.Scheduler.Scheduled;
import io.coordkit.txn.core.internal.participant.CallContext;
import io.coordkit.txn.core.internal.participant.ConflictRefusals;
import io.coordkit.txn.core.internal.participant.QueuedCall;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes single calls to participants. Each call ends after a limited time, even if the participant's endpoint does not
 * answer. Thread-safe.
 */
public final class BranchCaller {
    private final CoordinatorThreads threads;
    private final CoordObserver observer;
    private final ShareLimit limit;
    private final Map<String, FairShares> permits = new ConcurrentHashMap<>();
    private final InstantSource logClock;
    private final ParticipantFailureLog failures;

    /** @param permits how many calls to one participant may run at the same time */
    public BranchCaller(CoordinatorThreads threads, CoordObserver observer, int permits, InstantSource logClock) {
        this.threads = threads;
        this.observer = observer;
        this.limit = ShareLimit.exactly(permits);
        this.logClock = logClock;
        this.failures = new ParticipantFailureLog(threads.scheduler());
    }

    /**
     * Calls a participant and returns its answer. The returned stage fails if there is no answer in time, or if the
     * call could not be made. A call may first have to wait for other calls to the participant. The timeout begins
     * after that. A try that waits too long is refused as busy.
     *
     * @param context has the timeout. Nested calls do not queue behind those that wait for their caller's permit
     * @param wanted asked right before the call; if it returns false, the call is skipped
     */
    CompletionStage<BranchReply> call(
            BranchEndpoint endpoint, BranchCall call, int attempt, CallContext context, BooleanSupplier wanted) {
        Duration timeout = context.limit();
        CompletableFuture<BranchReply> answer = new CompletableFuture<>();
        AtomicBoolean called = new AtomicBoolean();
        Consumer<FairShares.Permit> made = permit -> {
            CompletionStage<BranchReply> reply = answer;
            try {
                if (!answer.isDone() && wanted.getAsBoolean()) {
                    called.set(true);
                    reply = context.call(() -> deliver(endpoint, call, answer));
                } else {
                    answer.completeExceptionally(new CancellationException("the call is not needed any more"));
                }
            } finally {
                releaseAfter(answer, reply, permit);
            }
        };
        Object kind = List.of(call.operation(), attempt == 1, context.nesting().depth());
        FairShares shares =
                permits.computeIfAbsent(call.participant(), any -> new FairShares(limit, threads.scheduler()));
        // Retried calls come from the timer's thread, which must not be kept busy.
        Optional<FairShares.Permit> free =
                attempt == 1 && !endpoint.mayBlock() ? shares.tryTake(kind) : Optional.empty();
        if (free.isPresent()) {
            made.accept(free.get());
            limit(answer, timeout, called);
        } else {
            // A retried try does not queue behind the new ones, because its participant may have reserved by now.
            shares.request(
                    kind,
                    attempt == 1 ? QueuedCall.maxWait(call, logClock.instant()) : FairShares.NO_LIMIT,
                    permit -> {
                        limit(answer, timeout, called);
                        threads.onCallThread(call.participant(), () -> made.accept(permit));
                    },
                    () -> answer.complete(ConflictRefusals.overload(call)));
        }
        return answer.whenComplete((reply, failure) -> {
            observer.on(new CoordEvent.TxnBranchCalled(
                    call.gid(), call.branch(), call.operation().name(), attempt, AnswerText.line(reply, failure)));
        });
    }

    /** Starts the timer of a call, unless there is an answer. */
    private void limit(CompletableFuture<BranchReply> answer, Duration timeout, AtomicBoolean called) {
        if (answer.isDone()) {
            return;
        }
        Scheduled timer = threads.scheduler()
                .schedule(
                        timeout,
                        () -> answer.completeExceptionally(new TimeoutException(
                                called.get()
                                        ? "no answer within " + LogText.duration(timeout)
                                        : "not called within " + LogText.duration(timeout)
                                                + ", because earlier calls still block this participant's threads")));
        CompletionStage<BranchReply> end = answer;
        end.whenComplete((reply, failure) -> timer.cancel());
    }

    /**
     * Releases the call's permit when there is an answer or the call has timed out. After a timeout, first cancels the
     * stage that the endpoint has returned.
     */
    private void releaseAfter(
            CompletionStage<BranchReply> answer, CompletionStage<BranchReply> made, FairShares.Permit permit) {
        answer.whenComplete((reply, failure) -> {
            try {
                if (failure instanceof TimeoutException) {
                    made.toCompletableFuture().cancel(false); // so that the endpoint can release its resources
                }
            } finally {
                permit.close(); // only queues the next call
            }
        });
    }

    /**
     * Calls the endpoint, and completes {@code answer} with its reply. If there is no reply, the timer of the call
     * completes {@code answer}.
     *
     * @return the stage that the endpoint has returned, or {@code answer} if it returned none
     */
    private CompletionStage<BranchReply> deliver(
            BranchEndpoint endpoint, BranchCall call, CompletableFuture<BranchReply> answer) {
        try {
            CompletionStage<BranchReply> reply = requireAnswer(endpoint.call(call), call);
            reply.whenComplete((value, failure) -> {
                if (failure != null) {
                    fail(call, Causes.unwrap(failure), answer);
                } else if (value == null) {
                    fail(call, noAnswer(call), answer);
                } else {
                    answer.complete(value);
                }
            });
            return reply;
        } catch (RuntimeException | Error e) {
            fail(call, e, answer);
            return answer;
        }
    }

    /**
     * Logs a failure and completes the call with it. Logs it even after the call has timed out, because a participant
     * may be slow when it is about to fail.
     */
    private void fail(BranchCall call, Throwable failure, CompletableFuture<BranchReply> answer) {
        if (!(failure instanceof CancellationException)) {
            failures.failed(call, failure);
        }
        answer.completeExceptionally(failure);
    }

    /**
     * Checks that an endpoint has returned a stage. Applications can write their own endpoints, and these may return
     * null by mistake.
     */
    private static CompletionStage<BranchReply> requireAnswer(
            @Nullable CompletionStage<BranchReply> reply, BranchCall call) {
        if (reply == null) {
            throw noAnswer(call);
        }
        return reply;
    }

    private static IllegalStateException noAnswer(BranchCall call) {
        return new IllegalStateException(
                "The endpoint of participant '" + call.participant() + "' returned null instead of a reply");
    }
}
