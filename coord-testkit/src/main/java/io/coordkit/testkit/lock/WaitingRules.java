package io.coordkit.testkit.lock;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockGuarantee;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.Rule;
import io.coordkit.testkit.TooLate;
import io.coordkit.testkit.sql.InSurroundings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Tests how waiters wait for a lock, give up, and are woken. Part of {@link LockBackendContract}. */
abstract class WaitingRules extends LossRules {
    private static final int QUEUED = 4;
    private static final Duration PAUSE = ofMillis(20);

    @Rule
    void L4_busyIsRefusedAtOnceOrAfterTheWait() throws Exception {
        Mutex mine = client(LONG_TTL).mutex(name);
        Mutex other = client(LONG_TTL).mutex(name);
        try (Hold held = mine.acquire(patience())) {
            assertThat(other.tryAcquire()).isEmpty();
            assertThat(mine.tryAcquire()).isEmpty();
            assertThat(other.tryAcquire(A_WHILE)).isEmpty();
            assertStaysBusy(() -> other.acquire(A_WHILE)).hasMessageContaining(name);
            held.check();
        }
    }

    @Rule
    void L5_aWaiterThatGaveUpNeverHolds() throws Exception {
        Mutex mine = client(LONG_TTL).mutex(name);
        Mutex other = client(LONG_TTL).mutex(name);
        Mutex third = client(LONG_TTL).mutex(name);
        Hold held = mine.acquire(patience());

        CompletableFuture<Hold> cancelled = other.acquireAsync(LONG_WAIT);
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        Thread waiter = new Thread(() -> {
            try {
                other.acquire(patience()).close();
                interrupted.complete(false);
            } catch (InterruptedException e) {
                interrupted.complete(true);
            }
        });
        waiter.start();
        assertThat(Patiently.tryAcquire(other, A_WHILE))
                .as("while another client holds the lock")
                .isEmpty();
        waiter.interrupt();
        assertThat(interrupted.get(patience().toMillis(), TimeUnit.MILLISECONDS))
                .isTrue();
        cancelled.cancel(false);

        held.close();
        third.acquire(patience()).close();
        assertThat(cancelled).isCancelled();
    }

    @Rule
    @InSurroundings
    void L12_aReleaseWakesAWaiterOfAnotherClient() throws Exception {
        Mutex mine = client(LONG_TTL).mutex(name);
        Mutex other = client(LONG_TTL).mutex(name);
        Hold held = mine.acquire(patience());
        CompletableFuture<Hold> waiting = other.acquireAsync(LONG_WAIT);
        assertThat(Patiently.tryAcquire(other, A_WHILE)).isEmpty();
        held.close();
        waiting.get(FAR_BELOW_ANY_POLLING.toMillis(), TimeUnit.MILLISECONDS).close();
    }

    @Rule
    void L13_ifAWokenWaiterLeaves_theNextOneIsWoken() throws Exception {
        Hold held = client(LONG_TTL).mutex(name).acquire(patience());
        Candidacy first = backend().stand(name, LONG_TTL, () -> {});
        assertThat(answer(first.request())).isInstanceOf(Answer.Pending.class);
        CompletableFuture<Hold> second = client(LONG_TTL).mutex(name).acquireAsync(LONG_WAIT);
        assertThat(Patiently.tryAcquire(client(LONG_TTL).mutex(name), A_WHILE)).isEmpty();
        held.close();
        answer(first.abandon());
        second.get(FAR_BELOW_ANY_POLLING.toMillis(), TimeUnit.MILLISECONDS).close();
    }

    @Rule
    void L22_aWaiterWithAShorterTtlDoesNotSilenceTheOthers() throws Exception {
        Mutex other = client(LONG_TTL).mutex(name);
        Hold held = client(LONG_TTL).mutex(name).acquire(patience());
        CompletableFuture<Hold> waiting = other.acquireAsync(LONG_WAIT);
        assertThat(Patiently.tryAcquire(other, ofMillis(300))).isEmpty();
        Candidacy shortLived = backend().stand(name, shortTtl(), () -> {});
        assertThat(answer(shortLived.request())).isInstanceOf(Answer.Pending.class);
        TimeUnit.NANOSECONDS.sleep(shortTtl().multipliedBy(2).toNanos()); // no request is repeated meanwhile
        held.close();
        waiting.get(FAR_BELOW_ANY_POLLING.toMillis(), TimeUnit.MILLISECONDS).close();
    }

    @Rule
    void L25_aReleaseWakesOneWaiter() throws Exception {
        LockBackend first = backend();
        Candidacy holder = first.stand(name, LONG_TTL, () -> {});
        assertThat(answer(holder.request())).isInstanceOf(Answer.Granted.class);
        Semaphore wakeUps = new Semaphore(0);
        List<Queued> waiting = new ArrayList<>();
        for (int i = 0; i < QUEUED; i++) {
            LockBackend own = backend();
            waitOnce(own, i);
            Queued queued = new Queued(own, wakeUps);
            assertThat(answer(queued.candidacy.request())).isInstanceOf(Answer.Pending.class);
            waiting.add(queued);
        }
        awaitQuiet(wakeUps);
        while (waiting.size() > 1) {
            waiting.forEach(queued -> queued.woken = false);
            answer(holder.abandon());
            if (!wakeUps.tryAcquire(FAR_BELOW_ANY_POLLING.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new TooLate("Not in time: a waiter is woken", null);
            }
            if (first.guarantees().has(LockGuarantee.WAKES_ONE)) {
                assertThat(wakeUps.tryAcquire(A_WHILE.toMillis(), TimeUnit.MILLISECONDS))
                        .as("a second waiter is woken")
                        .isFalse();
            } else {
                Conformance.notPromised(getClass(), LockGuarantee.WAKES_ONE, "L25");
            }
            Queued next = firstGranted(waiting);
            waiting.remove(next);
            holder = next.candidacy;
        }
        answer(holder.abandon());
        answer(waiting.get(0).candidacy.abandon());
    }

    /**
     * Lets the backend wait once for another lock. The first wait of a client can have side effects, which must be over
     * before the test begins.
     */
    private void waitOnce(LockBackend backend, int number) throws Exception {
        String rehearsal = name + ":rehearsal" + number;
        Candidacy holder = backend().stand(rehearsal, LONG_TTL, () -> {});
        assertThat(answer(holder.request())).isInstanceOf(Answer.Granted.class);
        Semaphore wakeUps = new Semaphore(0);
        Queued queued = new Queued(backend, rehearsal, wakeUps);
        assertThat(answer(queued.candidacy.request())).isInstanceOf(Answer.Pending.class);
        answer(holder.abandon());
        do {
            assertThat(wakeUps.tryAcquire(patience().toMillis(), TimeUnit.MILLISECONDS))
                    .as("a wake-up")
                    .isTrue();
        } while (!(answer(queued.candidacy.request()) instanceof Answer.Granted));
        answer(queued.candidacy.abandon());
    }

    /**
     * Repeats the requests of the woken waiters until one of them gets the lock, and returns this waiter. Some backends
     * wake a waiter before the lock is free, so one request may not be enough.
     */
    private Queued firstGranted(List<Queued> waiting) throws Exception {
        long deadline = System.nanoTime() + FAR_BELOW_ANY_POLLING.toNanos();
        while (System.nanoTime() - deadline < 0) {
            for (Queued queued : waiting) {
                if (queued.woken && answer(queued.candidacy.request()) instanceof Answer.Granted) {
                    return queued;
                }
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        throw new TooLate("Not in time: a woken waiter is granted the lock", null);
    }

    private static void awaitQuiet(Semaphore wakeUps) throws InterruptedException {
        boolean woken = true;
        while (woken) {
            wakeUps.drainPermits();
            woken = wakeUps.tryAcquire(A_WHILE.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /** A waiter that records when it is woken. */
    private final class Queued {
        private final Candidacy candidacy;
        private volatile boolean woken;

        Queued(LockBackend backend, Semaphore wakeUps) {
            this(backend, name, wakeUps);
        }

        Queued(LockBackend backend, String lock, Semaphore wakeUps) {
            candidacy = backend.stand(lock, LONG_TTL, () -> {
                woken = true;
                wakeUps.release();
            });
        }
    }
}
