package io.coordkit.testkit.lock;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Locks;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordEvent.LockAcquired;
import io.coordkit.observe.CoordEvent.LockReleased;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.time.ManualScheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The lock client keeps its promises when the backend, the executor or the caller fails. */
@Tag("slow")
@Tag("extended")
class LockFailureTest {
    private static final Duration WAIT = ofSeconds(100);
    private static final Duration TIMEOUT = ofSeconds(20);

    private final ManualScheduler time = new ManualScheduler();
    private final MemoryLocks store = MemoryLocks.under(time);
    private final DelegatingBackend wire = new DelegatingBackend(store.backend());
    private final List<CoordEvent> events = new CopyOnWriteArrayList<>();
    private LockClient client = open(Executors.newCachedThreadPool());

    private LockClient open(ExecutorService callbacks) {
        return Locks.on(wire, LockOptions.DEFAULTS, new LockRuntime(time, callbacks, events::add));
    }

    @AfterEach
    void close() {
        Patiently.closeWithoutWaiting(client);
    }

    @Test
    void request_thatThrows_isRepeated() throws Exception {
        wire.setThrowing(true);
        assertThatThrownBy(client.mutex("a")::tryAcquire).isInstanceOf(LockUnreachableException.class);
        CompletableFuture<Hold> waiting = client.mutex("b").acquireAsync(WAIT);
        wire.setThrowing(false);
        time.advance(ofSeconds(3));
        waiting.get(20, TimeUnit.SECONDS).close();
        assertThat(client.mutex("a").tryAcquire()).isPresent();
    }

    @Test
    void wait_forALockThatTheStoreCanNeverGrant_endsAtOnce() {
        wire.onRequest(() -> {
            throw new ConfigurationException("ttl must be at most PT8S, was PT30S");
        });
        assertThatThrownBy(() -> client.mutex("a").acquireAsync(WAIT).get(20, TimeUnit.SECONDS))
                .hasCauseInstanceOf(LockUnreachableException.class)
                .hasMessageContaining("ttl must be at most PT8S, was PT30S");
    }

    @Test
    void waitForAPermit_survivesAnOutage() throws Exception {
        wire.setThrowing(true);
        CompletableFuture<Void> waiting = LockContract.inThread(
                () -> client.semaphore("a", 2).acquire(WAIT).close());
        Patiently.await(
                "the store was asked",
                TIMEOUT,
                () -> events.stream().anyMatch(CoordEvent.LockCallFailed.class::isInstance));
        wire.setThrowing(false);
        Patiently.await("the permit was acquired", TIMEOUT, () -> {
            time.advance(ofSeconds(1));
            return waiting.isDone();
        });
        waiting.get();
    }

    /** The store is so slow that the wait for a permit ends right after one of its requests. */
    @Test
    void waitForAPermit_thatEndsDuringARequest_reportsBusyPermits() throws Exception {
        Duration wait = Duration.ofMillis(200);
        Hold taken = client.mutex("a/permit/1").tryAcquire().orElseThrow();
        DelegatingBackend slow = new DelegatingBackend(store.backend());
        try (LockClient other = Locks.on(slow, LockOptions.DEFAULTS, LockRuntime.standard(events::add))) {
            for (int answers = 1; answers <= 2; answers++) {
                AtomicInteger left = new AtomicInteger(answers);
                slow.onPending(request -> {
                    if (left.decrementAndGet() == 0) {
                        slow.holdAnswers();
                    }
                });
                assertThat(other.semaphore("a", 1).tryAcquire(wait))
                        .as("after %d answers", answers)
                        .isEmpty();
                slow.releaseAnswers();
            }
            slow.onPending(request -> slow.setThrowing(true));
            assertThatThrownBy(() -> other.semaphore("a", 1).tryAcquire(wait))
                    .as("if the last request fails")
                    .isInstanceOf(LockUnreachableException.class);
            slow.setThrowing(false);
        }
        taken.close();
    }

    /** The client must request the lock again, because no hand-over is allowed. The wait ends before the answer. */
    @Test
    void wait_thatEndsSoonAfterARelease_reportsABusyLock() throws Exception {
        LockRuntime runtime = new LockRuntime(time, Executors.newCachedThreadPool(), events::add);
        try (LockClient other = Locks.on(wire, LockOptions.DEFAULTS.withHandOvers(0), runtime)) {
            Hold held = other.mutex("a").tryAcquire().orElseThrow();
            CompletableFuture<Hold> waiting = other.mutex("a").acquireAsync(Duration.ofMillis(200));
            CountDownLatch requested = new CountDownLatch(1);
            wire.onRequest(requested::countDown);
            wire.holdAnswers();
            held.close();
            assertThat(requested.await(20, TimeUnit.SECONDS)).isTrue();
            time.advance(Duration.ofMillis(200));
            assertThatThrownBy(() -> waiting.get(20, TimeUnit.SECONDS)).hasCauseInstanceOf(LockTimeoutException.class);
            wire.releaseAnswers();
        }
    }

    @Test
    void waitForSeveralLocks_thatEndsDuringARequest_reportsBusyLocks() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        wire.onRequest(() -> {
            if (requests.incrementAndGet() == 2) {
                wire.holdAnswers();
                // On a slow machine, the wait may be over before this request. The client then waits for the answer.
                CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(wire::releaseAnswers);
            }
        });
        try (LockClient other = store.connect()) {
            assertThat(other.mutex("b").tryAcquire()).isPresent();
            assertThat(client.multiLock(List.of("a", "b")).tryAcquire(Duration.ofMillis(200)))
                    .isEmpty();
        }
    }

    @Test
    void leaseThatNoCallerHasReceived_hasNoMinimumTime() throws Exception {
        wire.holdAnswers();
        Thread.currentThread().interrupt();
        assertThatThrownBy(leased("interrupted")::tryAcquire).isInstanceOf(InterruptedException.class);
        wire.releaseAnswers();
        client.mutex("interrupted").acquire(TIMEOUT).close();

        LinkedBlockingQueue<Runnable> callbacks = new LinkedBlockingQueue<>();
        client = open(new ThreadPoolExecutor(1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>()) {
            @Override
            public void execute(Runnable task) {
                callbacks.add(task);
            }
        });
        CompletableFuture<Hold> cancelled = leased("cancelled").acquireAsync(WAIT);
        Runnable delivery = callbacks.poll(20, TimeUnit.SECONDS);
        cancelled.cancel(false);
        assertThat(delivery).isNotNull().satisfies(Runnable::run);
        client.mutex("cancelled").acquire(TIMEOUT).close();
    }

    private Mutex leased(String name) {
        return client.mutex(name).withLease(Duration.ofMinutes(1), Duration.ofHours(1));
    }

    @Test
    void call_whoseBodyClosesItsHold_endsAsTheBodyDoes() throws Exception {
        assertThatThrownBy(() -> client.mutex("a").call(WAIT, hold -> {
                    hold.close();
                    throw new IOException("disk full");
                }))
                .isInstanceOf(IOException.class);
        boolean free = client.mutex("a").call(WAIT, hold -> {
            hold.close();
            return client.mutex("a").tryAcquire().isPresent();
        });
        assertThat(free).as("while the body runs").isFalse();
    }

    @Test
    void tryLock_ofAnInterruptedThread_isNotRefusedBecauseOfItsOwnFirstAttempt() throws Exception {
        wire.holdAnswers();
        AtomicBoolean locked = new AtomicBoolean();
        CompletableFuture<Void> interrupted = LockContract.inThread(() -> {
            Thread.currentThread().interrupt();
            locked.set(client.readWrite("a").write().asLock().tryLock());
        });
        TimeUnit.MILLISECONDS.sleep(300); // the second attempt begins
        wire.releaseAnswers();
        interrupted.get(20, TimeUnit.SECONDS);
        assertThat(locked).isTrue();
    }

    @Test
    void renewal_thatThrows_stopsNeitherTheWatchdogNorTheLossSignal() throws Exception {
        Hold renewedAgain = client.mutex("a").tryAcquire().orElseThrow();
        wire.setThrowing(true);
        time.advance(ofSeconds(20));
        wire.setThrowing(false);
        time.advance(ofSeconds(60));
        renewedAgain.check();
        CountDownLatch lost = new CountDownLatch(1);
        renewedAgain.onLost(lost::countDown);
        wire.setThrowing(true);
        time.advance(ofSeconds(31));
        assertThat(lost.await(20, TimeUnit.SECONDS)).isTrue();
        wire.setThrowing(false);
    }

    @Test
    void release_thatThrows_isRepeated() throws Exception {
        Hold held = client.mutex("a").tryAcquire().orElseThrow();
        wire.setThrowing(true);
        held.close();
        time.advance(ofSeconds(1));
        wire.setThrowing(false);
        time.advance(ofSeconds(3));
        assertThat(client.mutex("a").tryAcquire()).isPresent();
    }

    @Test
    void onLost_runsOnce_ifTheHoldIsClosedAfterTheLoss() throws Exception {
        LinkedBlockingQueue<Runnable> callbacks = new LinkedBlockingQueue<>();
        client = open(new ThreadPoolExecutor(1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>()) {
            @Override
            public void execute(Runnable task) {
                callbacks.add(task);
            }
        });
        AtomicInteger calls = new AtomicInteger();
        Hold hold = client.mutex("a").tryAcquire().orElseThrow();
        Hold inner = hold.reenter();
        hold.onLost(calls::incrementAndGet);
        inner.onLost(() -> calls.addAndGet(100));
        inner.close();
        store.forget("a");
        time.advance(ofSeconds(10));
        assertThat(hold.isHeld()).isFalse();
        hold.close();
        callbacks.forEach(Runnable::run);
        assertThat(calls)
                .as("one call, and none for the hold that was closed before the loss")
                .hasValue(1);
    }

    @Test
    void hold_thatCannotBeDelivered_isReleased() throws Exception {
        client = open(new ThreadPoolExecutor(1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>()) {
            @Override
            public void execute(Runnable task) {
                throw new RejectedExecutionException("saturated");
            }
        });
        CompletableFuture<Hold> undeliverable = client.mutex("a").acquireAsync(WAIT);
        assertThatThrownBy(() -> undeliverable.get(20, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(RejectedExecutionException.class);
        client.mutex("a").acquire(WAIT).close();
    }

    @Test
    void acquire_duringTheCloseOfTheClient_ends() {
        wire.onRequest(client::close);
        CompletableFuture<Hold> met = client.mutex("a").acquireAsync(WAIT);
        assertThatThrownBy(() -> met.get(20, TimeUnit.SECONDS)).isInstanceOf(ExecutionException.class);
    }

    @Test
    void acquire_completedByTheCaller_isWithdrawn() throws Exception {
        Hold held = client.mutex("a").tryAcquire().orElseThrow();
        CompletableFuture<Hold> cancelled = client.mutex("a").acquireAsync(WAIT);
        cancelled.completeExceptionally(new TimeoutException("as orTimeout does"));
        held.close();
        Hold next = client.mutex("a").tryAcquire().orElseThrow();
        assertThat(next.token() >> 10).as("no grant in between").isEqualTo(2);
        assertThat(events.stream().filter(LockAcquired.class::isInstance)).hasSize(2);
    }

    @Test
    void release_isNeverObservedBeforeItsAcquire() throws Exception {
        client = open(Executors.newCachedThreadPool());
        for (int i = 0; i < 2000; i++) {
            CompletableFuture<Void> first = CompletableFuture.runAsync(this::lockAndUnlock);
            lockAndUnlock();
            first.get(20, TimeUnit.SECONDS);
        }
        int held = 0;
        for (CoordEvent event : events) {
            held += event instanceof LockAcquired ? 1 : event instanceof LockReleased ? -1 : 0;
            assertThat(held).as("at %s", event).isBetween(0, 1);
        }
    }

    @Test
    void tryLock_acceptsTheLongestPossibleWait() throws Exception {
        assertThat(client.mutex("a").asLock().tryLock(Long.MAX_VALUE, TimeUnit.NANOSECONDS))
                .isTrue();
        assertThat(client.mutex("b").asLock().tryLock(Long.MAX_VALUE, TimeUnit.DAYS))
                .isTrue();
    }

    private void lockAndUnlock() {
        try {
            client.mutex("a").acquire(WAIT).close();
        } catch (InterruptedException e) {
            throw new CompletionException(e);
        }
    }
}
