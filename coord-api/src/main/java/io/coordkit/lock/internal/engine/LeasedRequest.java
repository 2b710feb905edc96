package io.coordkit.lock.internal.engine;

import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.Renewal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A request for a lock with a {@link FixedLease}. It first gets the lock with the normal TTL, and then asks the store
 * to keep the lock for the whole lease. If the first answer is lost, the lock is therefore blocked only for one TTL. A lease
 * within the TTL needs no second call, if the backend {@linkplain Candidacy#keepAsGranted allows that}.
 *
 * <p>If the lock is released before its minimum time has passed, the store keeps it for the rest of that time. Nobody
 * has the lock then, and no client is needed to end it. If this client still exists at the end, it releases the lock,
 * which wakes a waiter. If no caller has received the lock, for example because the caller was interrupted, there is no
 * minimum time.
 *
 * <p>Any thread may extend the lease while another one releases the lock. This class sends these calls one after the
 * other, as {@link Candidacy} promises.
 */
final class LeasedRequest implements Candidacy {
    private final Candidacy candidacy;
    private final FixedLease lease;
    private final LockTiming timing;
    private final BooleanSupplier received;
    private final AtomicReference<CompletionStage<?>> lastCall =
            new AtomicReference<>(CompletableFuture.completedStage(null));

    /** When the minimum time ends, in monotonic nanoseconds. */
    private volatile long minimumEnd;

    /** @param received whether a caller has received the lock */
    LeasedRequest(Candidacy candidacy, FixedLease lease, LockTiming timing, BooleanSupplier received) {
        this.candidacy = candidacy;
        this.lease = lease;
        this.timing = timing;
        this.received = received;
    }

    @Override
    public CompletionStage<Answer> request() {
        return candidacy.request().thenCompose(this::keep);
    }

    @Override
    public CompletionStage<Answer> requestOnce() {
        return candidacy.requestOnce().thenCompose(this::keep);
    }

    private CompletionStage<Answer> keep(Answer answer) {
        if (!(answer instanceof Answer.Granted got)) {
            return CompletableFuture.completedStage(answer);
        }
        long sentAt = timing.now();
        if (got.validFor().compareTo(lease.atMost()) >= 0 && candidacy.keepAsGranted()) {
            keepAtLeast(sentAt, lease.atLeast());
            return CompletableFuture.completedStage(got);
        }
        return candidacy.keepFor(lease.atMost()).thenApply(renewal -> {
            if (renewal instanceof Renewal.Extended extended) {
                keepAtLeast(sentAt, lease.atLeast());
                return new Answer.Granted(got.grant(), extended.validFor());
            }
            throw new IllegalStateException("the lock was lost before its lease began: " + renewal);
        });
    }

    /** Call this method only within {@link #inTurn}. */
    @Override
    public CompletionStage<Renewal> keepFor(Duration time) {
        return candidacy.keepFor(time);
    }

    /** Does not use {@link #inTurn}, because a poll without an answer must not delay an extension or the release. */
    @Override
    public CompletionStage<Optional<String>> poll() {
        return candidacy.poll();
    }

    @Override
    public Optional<String> knownLoss() {
        return candidacy.knownLoss();
    }

    /** Replaces the minimum time. */
    void keepAtLeast(long from, Duration time) {
        minimumEnd = from + time.toNanos();
    }

    /** Returns the rest of the minimum time, rounded up because stores count whole milliseconds. */
    Duration restOfMinimum() {
        long rest = minimumEnd - timing.now();
        return rest > 0 ? Duration.ofMillis(Duration.ofNanos(rest).toMillis() + 1) : Duration.ZERO;
    }

    /** Makes a call when all earlier calls of this method have succeeded or failed. */
    <T> CompletionStage<T> inTurn(Supplier<CompletionStage<T>> call) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        return lastCall.getAndSet(done)
                .thenCompose(before -> call.get())
                .whenComplete((result, failure) -> done.complete(null));
    }

    @Override
    public CompletionStage<Void> abandon() {
        return inTurn(() -> {
            Duration rest = received.getAsBoolean() ? restOfMinimum() : Duration.ZERO;
            return rest.isZero() ? candidacy.abandon() : abandonAfter(rest);
        });
    }

    private CompletionStage<Void> abandonAfter(Duration rest) {
        return candidacy.keepAfterRelease(rest).thenCompose(kept -> {
            if (kept instanceof Renewal.Gone) { // for example, an operator has released the lock by force
                return candidacy.abandon();
            }
            timing.schedule(rest, candidacy::abandon);
            return CompletableFuture.completedStage(null);
        });
    }
}
