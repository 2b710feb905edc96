package io.coordkit.spring.internal.locked;

import io.coordkit.CoordException.Kind;
import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.internal.AwaitedRelease;
import io.coordkit.spring.Locked;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Acquires the locks for the scheduler's calls of one {@link Locked} method of one bean. Thread-safe.
 *
 * <p>A call for a cron time also claims that time: it takes a second lock with the time in its name, which stays taken
 * while another instance can still call for this time. The method's own lock comes first. Otherwise an instance could
 * claim a time, find the lock taken by another method, and so keep all instances from running the job.
 */
final class ScheduledJob {
    /** A failed request may have been granted. Its release is retried within this time, and the lock is busy until then. */
    private static final Duration OWN_RELEASE = Duration.ofSeconds(5);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(250);
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);
    private static final Duration LONGEST_LEASE = Duration.ofDays(1);
    private static final int LONGEST_NAME = 200;

    private final String name;
    private final CronTimes times;
    private final CountDownLatch closing;
    private final InstantSource clock;
    private final LongSupplier ticker;
    private final RetryBudget budget;

    private volatile boolean storeRejectsLease;

    /** @param name the bean and its method, because several jobs may share a lock and a cron time */
    ScheduledJob(
            String name,
            CronTimes times,
            RetryBudget budget,
            CountDownLatch closing,
            InstantSource clock,
            LongSupplier ticker) {
        this.name = name;
        this.times = times;
        this.budget = budget;
        this.closing = closing;
        this.clock = clock;
        this.ticker = ticker;
    }

    /** Requests the locks that the annotation names. */
    @FunctionalInterface
    interface Attempt {
        Hold acquire() throws InterruptedException;
    }

    /** Notes a call by the scheduler. */
    Run due() {
        return new Run(times.take(clock.instant()).orElse(null));
    }

    /** One call by the scheduler. Not thread-safe. */
    final class Run {
        private final CronTimes.@Nullable Time time;
        /** The method's own locks, while the cron time is not yet claimed. */
        private @Nullable Hold own;

        private Run(CronTimes.@Nullable Time time) {
            this.time = time;
        }

        /**
         * Returns the hold of the method's own locks. Retries while the store is unreachable.
         *
         * @throws LockTimeoutException if they are busy, or the method has already run for its cron time
         */
        Hold acquire(LockedMethod method, LockClient locks, Attempt attempt) throws InterruptedException {
            try {
                return retrying(() -> acquireOnce(locks, attempt));
            } finally {
                if (own != null) {
                    giveBack(method, own);
                }
            }
        }

        private Hold acquireOnce(LockClient locks, Attempt attempt) throws InterruptedException {
            if (own != null && !own.isHeld()) {
                own.close();
                own = null;
            }
            Hold hold = own == null ? attempt.acquire() : own;
            if (time != null) {
                own = hold;
                Instant now = clock.instant();
                CronTimes.Time latest = time.latest(now);
                Duration left = Duration.between(now, latest.end()).plus(CLOCK_SKEW);
                Mutex claim = locks.mutex("cron:" + shortened(hold.name() + ":" + name) + ":" + latest.instant());
                if (!keep(claim, Collections.min(List.of(left, LONGEST_LEASE)))) {
                    throw new LockTimeoutException(
                            hold.name(), name + " has already run for " + latest.instant(), null);
                }
                own = null;
            }
            return hold;
        }
    }

    private Hold retrying(Attempt attempt) throws InterruptedException {
        long start = ticker.getAsLong();
        Long failedAt = null;
        while (true) {
            try {
                Hold hold = attempt.acquire();
                budget.answered(this);
                return hold;
            } catch (LockUnreachableException e) {
                failedAt = ticker.getAsLong();
                if (e.kind() != Kind.UNREACHABLE || !budget.failed(this, start, failedAt) || !pause()) {
                    throw e;
                }
            } catch (LockTimeoutException busy) {
                if (failedAt == null || ticker.getAsLong() - failedAt > OWN_RELEASE.toNanos() || !pause()) {
                    budget.answered(this);
                    throw busy;
                }
            }
        }
    }

    /** Returns false if the application shuts down. */
    private boolean pause() throws InterruptedException {
        return !closing.await(RETRY_PAUSE.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Takes the lock for this time, unless it is busy. */
    private boolean keep(Mutex claim, Duration time) throws InterruptedException {
        if (!storeRejectsLease) {
            try {
                Optional<Hold> leased = claim.withLease(time, time).tryAcquire();
                leased.ifPresent(Hold::close);
                return leased.isPresent();
            } catch (LockUnreachableException e) {
                if (e.kind() != Kind.NOT_CONFIGURED) {
                    throw e;
                }
                storeRejectsLease = true; // as Redlock does above its max-ttl
            }
        }
        Optional<Hold> renewed = claim.tryAcquire();
        renewed.ifPresent(hold -> {
            Future<?> end = SharedTimer.cancellable(time, hold::close);
            hold.onLost(() -> {
                end.cancel(false);
                hold.close();
            });
        });
        return renewed.isPresent();
    }

    /** A late call that does not run must not keep the lock for {@code atLeast}, and so block the next cron time. */
    private static void giveBack(LockedMethod method, Hold own) throws InterruptedException {
        try {
            if (method.hasMinimum()) {
                own.extend(Duration.ZERO, Objects.requireNonNull(method.atMost()));
            }
        } catch (LockLostException | LockUnreachableException e) {
            // The lock ends by itself, and the caller learns why the method did not run.
        } finally {
            AwaitedRelease.release(own);
        }
    }

    private static String shortened(String text) {
        return text.length() <= LONGEST_NAME
                ? text
                : UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
