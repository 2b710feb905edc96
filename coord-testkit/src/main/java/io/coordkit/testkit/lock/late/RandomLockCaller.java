package io.coordkit.testkit.lock.late;

import io.coordkit.BackendUnreachableException;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockException;
import io.coordkit.lock.Mutex;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** A thread of an application, which uses random locks in random ways until the run is over. */
final class RandomLockCaller implements Callable<Boolean> {
    /** The event that a caller has got a valid hold. */
    static final String HOLD = "hold";

    /** So long that a lease that was not released is obvious. */
    private static final Duration LONG_LEASE = Duration.ofHours(1);

    private static final String CANCEL = "cancel";
    private static final String LEASE = "lease";
    private static final String MINIMUM = "minimum time";
    private static final String LONGER = "extend to a long lease";
    private static final String SHORTER = "extend to a short lease";

    /** The longest minimum time, in TTLs. No lease is shorter. */
    private static final double MAX_MINIMUM_HOLD = 0.5;

    /** How many locks are used so often that they have queues of waiters. */
    private static final int BUSY_LOCKS = 4;

    private final LateMessagesRun run;
    private final String name;
    private final LockClient client;
    private final StoreObserver observer;
    private final Random random;

    RandomLockCaller(LateMessagesRun run, String name, LockClient client, StoreObserver observer, Random random) {
        this.run = run;
        this.name = name;
        this.client = client;
        this.observer = observer;
        this.random = random;
        (observer.hasLeases() ? List.of(HOLD, CANCEL, LEASE, MINIMUM, LONGER, SHORTER) : List.of(HOLD, CANCEL))
                .forEach(run::expect);
    }

    @Override
    public Boolean call() throws InterruptedException, ExecutionException {
        while (!run.isOver()) {
            LockHistory lock = run.locks()
                    .get(random.nextInt(chance(0.1) ? BUSY_LOCKS : run.locks().size()));
            try {
                use(lock);
            } catch (LockException | BackendUnreachableException e) {
                lock.note(name + " gets " + e.getClass().getSimpleName());
            }
            pause(0.08);
        }
        return true;
    }

    private void use(LockHistory lock) throws InterruptedException, ExecutionException {
        boolean leased = observer.hasLeases() && chance(0.75);
        Duration atLeast = leased && chance(0.4) ? upTo(MAX_MINIMUM_HOLD) : Duration.ZERO;
        Duration atMost = chance(0.8) ? LONG_LEASE : shortLease();
        Mutex mutex = client.mutex(lock.name());
        Duration askedAt = lock.now();
        lock.note(name + " asks" + (leased ? " for " + describe(atLeast, atMost) : ""));
        Optional<Hold> acquired = acquire(lock, leased ? mutex.withLease(atLeast, atMost) : mutex);
        if (acquired.isEmpty()) {
            lock.note(name + " gives up");
            return;
        }
        try (Hold hold = acquired.get()) {
            try {
                if (lock.acquired(name, hold, askedAt, atLeast)) {
                    run.count(HOLD);
                    if (leased) {
                        run.count(atLeast.isZero() ? LEASE : MINIMUM);
                    }
                    work(lock, hold, leased);
                }
            } finally {
                lock.closing(name, hold);
            }
        }
        if (!atLeast.isZero()) {
            pause(0.05);
            observer.tryToTake(lock);
        }
    }

    private Optional<Hold> acquire(LockHistory lock, Mutex mutex) throws InterruptedException, ExecutionException {
        if (chance(0.15)) {
            return mutex.tryAcquire();
        }
        if (chance(0.9)) {
            return mutex.tryAcquire(chance(0.1) ? upTo(0.2).plusMillis(1) : run.ttls(2));
        }
        CompletableFuture<Hold> request = mutex.acquireAsync(LONG_LEASE);
        pause(chance(0.5) ? 0.002 : 0.1);
        lock.note(name + " cancels");
        if (request.cancel(false)) {
            run.count(CANCEL);
            return Optional.empty();
        }
        try {
            return Optional.of(request.get());
        } catch (ExecutionException e) {
            if (e.getCause() instanceof LockException failure) {
                throw failure;
            }
            throw e;
        }
    }

    private void work(LockHistory lock, Hold hold, boolean leased) throws InterruptedException {
        boolean shortened = false;
        while (leased && chance(0.5)) {
            pause(0.01);
            shortened = chance(0.5);
            extend(lock, hold, shortened ? shortLease() : LONG_LEASE);
            run.count(shortened ? SHORTER : LONGER);
        }
        pause(chance(0.04) ? 1.5 : 0.05); // some holds need a renewal, or last longer than their lease
        if (shortened) {
            observer.requireShortLease(lock, hold);
        }
        if (chance(0.2) || lock.hadLateRequest()) {
            observer.tryToTake(lock);
        }
    }

    private void extend(LockHistory lock, Hold hold, Duration atMost) throws InterruptedException {
        if (chance(0.7)) {
            lock.note(name + " extends to " + atMost.toMillis() + " ms");
            hold.extend(atMost);
        } else {
            Duration atLeast = upTo(MAX_MINIMUM_HOLD);
            Duration minimumEnd = lock.now().plus(atLeast);
            lock.note(name + " extends to " + describe(atLeast, atMost));
            lock.mayEndMinimumAt(hold, minimumEnd);
            hold.extend(atLeast, atMost);
            lock.endsMinimumAt(hold, minimumEnd);
        }
        lock.note(name + " has extended");
    }

    private Duration shortLease() {
        return run.ttls(random.nextDouble(MAX_MINIMUM_HOLD, 0.8));
    }

    private static String describe(Duration atLeast, Duration atMost) {
        return "at least " + atLeast.toMillis() + " ms, at most " + atMost.toMillis() + " ms";
    }

    private void pause(double mostTtls) {
        run.pause(upTo(mostTtls)).join();
    }

    private Duration upTo(double ttls) {
        return run.ttls(random.nextDouble(ttls));
    }

    private boolean chance(double probability) {
        return random.nextDouble() < probability;
    }
}
