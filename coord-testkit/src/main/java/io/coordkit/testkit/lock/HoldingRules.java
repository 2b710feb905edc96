package io.coordkit.testkit.lock;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.Rule;
import io.coordkit.testkit.sql.InSurroundings;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/**
 * Tests how a lock is held: by one holder at a time, with a fencing token, separately for each name, and until its
 * release. Part of {@link LockBackendContract}.
 */
abstract class HoldingRules extends LockContract {
    private static final int WORKERS = 6;
    private static final int ROUNDS = 40;
    private static final int CROWD = 16;

    private static final Duration LONG_ENOUGH_FOR_MANY = ofSeconds(30);

    @Rule
    @InSurroundings
    void L1_oneHolderAtATimeAmongThreadsAndClients() throws Exception {
        AtomicInteger inside = new AtomicInteger();
        AtomicInteger overlaps = new AtomicInteger();
        AtomicInteger entries = new AtomicInteger();
        contend(hold -> {
            if (inside.incrementAndGet() != 1) {
                overlaps.incrementAndGet();
            }
            LockSupport.parkNanos(1_000_000);
            entries.incrementAndGet();
            inside.decrementAndGet();
        });
        assertThat(entries).hasValue(WORKERS * ROUNDS);
        assertThat(overlaps).as("overlapping holders").hasValue(0);
    }

    @Rule
    void L2_tokensRiseWithEveryHolder() throws Exception {
        AtomicLong last = new AtomicLong();
        List<String> steps = new ArrayList<>();
        contend(hold -> {
            long before = last.getAndSet(hold.token());
            if (before >= hold.token()) {
                synchronized (steps) {
                    steps.add(before + " then " + hold.token());
                }
            }
        });
        assertThat(steps).as("tokens that did not rise").isEmpty();
    }

    /**
     * Runs the body each time one of six threads has the lock. The threads belong to two clients, and each of them
     * acquires the lock forty times.
     */
    private void contend(Consumer<Hold> body) throws Exception {
        LockOptions options = options(shortTtl().multipliedBy(10)).withHandOvers(3);
        List<LockClient> clients = List.of(client(openBackend(), options), client(openBackend(), options));
        CyclicBarrier start = new CyclicBarrier(WORKERS);
        List<CompletableFuture<Void>> workers = new ArrayList<>();
        for (int i = 0; i < WORKERS; i++) {
            Mutex mutex = clients.get(i % clients.size()).mutex(name);
            workers.add(inThread(() -> {
                start.await();
                for (int round = 0; round < ROUNDS; round++) {
                    try (Hold hold = mutex.acquire(patience())) {
                        body.accept(hold);
                    }
                }
            }));
        }
        for (CompletableFuture<Void> worker : workers) {
            worker.get(patience().toMillis() * 3, TimeUnit.MILLISECONDS);
        }
    }

    @Rule
    void L3_reentryKeepsTheTokenAndTheLockUntilTheLastClose() throws Exception {
        Mutex mine = client(LONG_TTL).mutex(name);
        Mutex other = client(LONG_TTL).mutex(name);
        Hold outer = mine.acquire(patience());
        Hold inner = outer.reenter();
        assertThat(inner.token()).isEqualTo(outer.token());
        outer.close();
        inner.check();
        assertThat(other.tryAcquire()).as("while the inner hold is open").isEmpty();
        inner.close();
        other.acquire(patience()).close();
        assertThatThrownBy(outer::reenter).isInstanceOf(IllegalStateException.class);
    }

    @Rule
    @InSurroundings
    void L7_aRenewedHoldOutlivesItsTtl() throws Exception {
        Duration ttl = shortTtl().multipliedBy(3);
        Mutex mine = client(ttl).mutex(name);
        Mutex other = client(ttl).mutex(name);
        try (Hold held = mine.acquire(patience())) {
            Optional<Hold> taken = other.tryAcquire(ttl.multipliedBy(2));
            held.check();
            assertThat(taken).isEmpty();
        }
    }

    @Rule
    void L11_closeIsIdempotentFromAnyThreadAndHarmlessAfterALoss() throws Exception {
        Mutex mine = client(LONG_TTL).mutex(name);
        Mutex other = client(LONG_TTL).mutex(name);
        Hold first = mine.acquire(patience());
        inThread(first::close).get(patience().toMillis(), TimeUnit.MILLISECONDS);
        Hold second = other.acquire(patience());
        first.close();
        assertThat(mine.tryAcquire()).as("second close of the first hold").isEmpty();

        loseFromStore(name);
        Hold third = mine.acquire(patience());
        second.close();
        third.check();
        assertThat(Patiently.tryAcquire(other, A_WHILE))
                .as("close after a loss")
                .isEmpty();
    }

    @Rule
    void L14_namesDifferByEveryCharacter() throws Exception {
        LockClient client = client(LONG_TTL);
        String longest = "x".repeat(1024 - name.length()) + name;
        List<String> names = List.of(
                name,
                name + " ",
                name + "/a",
                name + "{a}",
                name + "}{",
                "{" + name + "}",
                name + ":a",
                name + "\u00e9",
                name + "e\u0301",
                name + "\ud83d\udd12",
                name + "\n",
                name + "A",
                name + "a",
                name + "*",
                longest);
        for (String each : names) {
            assertThat(client.mutex(each).tryAcquire()).as("free: '%s'", each).isPresent();
        }
        LockClient other = client(LONG_TTL);
        for (String each : names) {
            assertThat(other.mutex(each).tryAcquire()).as("taken: '%s'", each).isEmpty();
        }
    }

    @Rule
    void L18_theSameClientAcquiresAgainAtOnce() throws Exception {
        Mutex mutex = client(LONG_TTL).mutex(name);
        for (int i = 0; i < 100; i++) {
            Optional<Hold> hold = mutex.tryAcquire();
            assertThat(hold).as("acquire %d", i).isPresent();
            hold.get().close();
        }
    }

    @Rule
    @SuppressWarnings("LockNotBeforeTry") // the test is about the order of locks and unlocks
    void L21_asLockIsOwnedByAThread() throws Exception {
        Mutex mutex = client(LONG_TTL).mutex(name);
        Mutex other = client(LONG_TTL).mutex(name);
        mutex.asLock().lock();
        assertThat(mutex.asLock().tryLock()).as("again by the same thread").isTrue();
        inThread(() -> {
                    assertThat(mutex.asLock().tryLock()).as("by another thread").isFalse();
                    assertThatThrownBy(mutex.asLock()::unlock).isInstanceOf(IllegalMonitorStateException.class);
                })
                .get(patience().toMillis(), TimeUnit.MILLISECONDS);
        mutex.asLock().unlock();
        assertThat(other.tryAcquire()).as("after the first of two unlocks").isEmpty();
        mutex.asLock().unlock();
        other.acquire(patience()).close();

        Mutex losing = client(shortTtl()).mutex(name);
        losing.asLock().lock();
        loseFromStore(name);
        other.acquire(patience());
        assertThat(other.tryAcquire(shortTtl())).isEmpty();
        assertThatThrownBy(losing.asLock()::tryLock).isInstanceOf(LockLostException.class);
        assertThatThrownBy(losing.asLock()::unlock).isInstanceOf(LockLostException.class);
        assertThatThrownBy(losing.asLock()::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Rule
    @SuppressWarnings("LockNotBeforeTry") // the test is about interrupts
    void L61_anInterruptedThreadGetsItsInterrupt() throws Exception {
        Mutex mutex = client(LONG_TTL).mutex(name);
        Lock lock = mutex.asLock();
        inThread(() -> {
                    assertInterrupted(() -> mutex.acquire(patience()));
                    assertInterrupted(() -> mutex.tryAcquire(patience()));
                    assertInterrupted(lock::lockInterruptibly);
                    assertInterrupted(() -> lock.tryLock(1, TimeUnit.SECONDS));
                    lock.lock();
                    assertInterrupted(lock::lockInterruptibly);
                    assertInterrupted(() -> lock.tryLock(1, TimeUnit.SECONDS));
                    lock.unlock();
                })
                .get(patience().toMillis(), TimeUnit.MILLISECONDS);
        client(LONG_TTL).mutex(name).acquire(patience()).close();
    }

    private static void assertInterrupted(ThrowingCallable call) {
        Thread.currentThread().interrupt();
        assertThatThrownBy(call).isInstanceOf(InterruptedException.class);
        assertThat(Thread.interrupted()).as("the interrupt status afterwards").isFalse();
    }

    @Rule
    void L27_thousandsOfNamesAreHeldAtOnce() throws Exception {
        DelegatingBackend watched = new DelegatingBackend(openBackend());
        LockClient client = client(watched, LONG_ENOUGH_FOR_MANY);
        client.mutex(name).acquire(patience()).close();
        Set<Candidacy> renewed = ConcurrentHashMap.newKeySet();
        CountDownLatch allRenewed = new CountDownLatch(manyNames());
        watched.onRenewed(candidacy -> {
            if (renewed.add(candidacy)) {
                allRenewed.countDown();
            }
        });
        int threadsBefore = ManagementFactory.getThreadMXBean().getThreadCount();
        Map<String, Hold> held = new ConcurrentHashMap<>();
        inCrowd(number -> {
            String each = name + ":" + number;
            held.put(each, client.mutex(each).acquire(patience()));
        });
        await("every lock was renewed", allRenewed, patience().multipliedBy(2));
        int threads = ManagementFactory.getThreadMXBean().getThreadCount() - threadsBefore;
        System.out.println("L27: " + threads + " more threads with " + manyNames() + " locks");
        assertThat(threads).as("threads more than before").isLessThan(threadsOfOthers() + manyNames() / 10);
        assertThat(held).hasSize(manyNames());
        held.values().forEach(Hold::check);

        LockClient next = client(LONG_ENOUGH_FOR_MANY);
        inCrowd(number -> {
            try (Hold hold = Objects.requireNonNull(held.get(name + ":" + number))) {
                hold.check();
            }
            next.mutex(name + ":" + number).acquire(patience()).close();
        });
    }

    /** A task that runs once for each of many numbers. */
    @FunctionalInterface
    private interface Numbered {
        void run(int number) throws Exception;
    }

    private void inCrowd(Numbered body) throws Exception {
        List<Callable<Integer>> workers = new ArrayList<>();
        for (int worker = 0; worker < CROWD; worker++) {
            int first = worker;
            workers.add(() -> {
                for (int number = first; number < manyNames(); number += CROWD) {
                    body.run(number);
                }
                return first;
            });
        }
        assertThat(Crowd.run(workers)).hasSize(CROWD);
    }
}
