package io.coordkit.testkit.lock;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.FencedLock;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.lock.ReentrantMultiLock;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.time.ManualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A multi-lock that belongs to a thread, beside the single locks of its names. */
@SuppressWarnings("LockNotBeforeTry") // the tests are about the order of locks and unlocks
class ReentrantMultiLockTest {
    private static final Duration PATIENCE = ofSeconds(20);

    private final ManualScheduler time = new ManualScheduler();
    private final MemoryLocks store = MemoryLocks.under(time);
    private final DelegatingBackend connection = new DelegatingBackend(store.backend());
    private final LockClient client = Locks.on(
            connection,
            LockOptions.DEFAULTS,
            new LockRuntime(time, Executors.newSingleThreadExecutor(), CoordObserver.NONE));
    private final ReentrantMultiLock all =
            client.multiLock(List.of("c", "a", "b")).asReentrantMultiLock();

    @AfterEach
    void close() {
        client.close();
    }

    private FencedLock single(String name) {
        return client.mutex(name).asReentrantLock();
    }

    private List<String> locked() {
        return Stream.of("a", "b", "c").filter(name -> single(name).isLocked()).toList();
    }

    private void lose(String name) {
        store.forget(name);
        time.advance(ofMinutes(1));
    }

    @Test
    void isHeldAfterALoss_givesUpItsOwnEntries_once() {
        single("a").lock();
        all.lock();
        all.lock();
        assertThat(all.isHeldByCurrentThread()).isTrue();
        lose("b");
        ReentrantMultiLock equal = client.multiLock(List.of("a", "b", "c")).asReentrantMultiLock();
        assertThat(equal.isHeldByCurrentThread()).isFalse();
        assertThat(all.isHeldByCurrentThread()).isFalse();
        assertThat(locked()).containsExactly("a");
        assertThat(single("a").getHoldCount()).isOne();
        all.lock();
        assertThat(locked()).containsExactly("a", "b", "c");
    }

    @Test
    void isHeldAfterAFailedAttempt_changesNothing() throws InterruptedException {
        single("a").lock();
        single("b").lock();
        all.lock();
        all.unlock();
        Hold inTheWay = client.mutex("c").acquire(PATIENCE);
        assertThat(all.tryLock()).isFalse();
        inTheWay.close();
        lose("b");
        assertThat(all.isHeldByCurrentThread()).isFalse();
        assertThat(single("a").getHoldCount()).isOne();
        assertThatThrownBy(single("b")::lock).as("of outer code").isInstanceOf(LockLostException.class);
    }

    @Test
    void singleLocksAndOtherMultiLocks_reenterIt() {
        all.lock();
        long token = single("a").hold().token();
        assertThat(single("a").tryLock()).isTrue();
        Lock two = client.multiLock(List.of("a", "b")).asReentrantLock();
        assertThat(two.tryLock()).isTrue();
        assertThat(single("a").getHoldCount()).isEqualTo(3);
        assertThat(single("a").hold().token()).isEqualTo(token);

        all.unlock();
        assertThat(locked()).containsExactly("a", "b");
        two.unlock();
        assertThat(locked()).containsExactly("a");
        single("a").unlock();
        assertThat(locked()).isEmpty();
    }

    @Test
    void aBusyLock_leavesTheThreadWithWhatItHad() throws Exception {
        single("a").lock();
        Hold other = client.mutex("c").acquire(PATIENCE);

        assertThat(all.tryLock()).isFalse();
        assertThat(all.tryLock(20, MILLISECONDS)).isFalse();
        assertThatThrownBy(all::unlock).isInstanceOf(IllegalMonitorStateException.class);

        assertThat(single("a").getHoldCount()).isOne();
        assertThat(locked()).containsExactly("a", "c");
        other.close();
        assertThat(all.tryLock(0, SECONDS)).isTrue();
    }

    @Test
    void anInterruptedWait_releasesTheFirstLocks() throws Exception {
        client.mutex("c").acquire(PATIENCE);
        FutureTask<Boolean> waiting = new FutureTask<>(() -> {
            all.lockInterruptibly();
            return true;
        });
        Thread waiter = new Thread(waiting);
        waiter.start();
        Patiently.await("the first locks are taken", PATIENCE, single("b")::isLocked);

        waiter.interrupt();

        assertThatThrownBy(() -> waiting.get(20, SECONDS)).hasCauseInstanceOf(InterruptedException.class);
        assertThat(locked()).containsExactly("c");
    }

    @Test
    void aLockThatIsLostDuringTheWaitForAnother_isAcquiredAgain() throws Exception {
        Hold other = client.mutex("c").acquire(PATIENCE);
        FutureTask<Boolean> waiting = new FutureTask<>(() -> {
            all.lock();
            return single("a").isHeldByCurrentThread();
        });
        Thread waiter = new Thread(waiting);
        waiter.start();
        Patiently.await("the first locks are taken", PATIENCE, single("b")::isLocked);
        Patiently.await("it waits for the last one", PATIENCE, () -> waiter.getState() == Thread.State.TIMED_WAITING);

        lose("a");
        other.close();

        assertThat(waiting.get(20, SECONDS)).isTrue();
    }

    @Test
    void aLoss_isReportedByTheReentryAndTheLastUnlock_whichReleasesTheOthers() {
        all.lock();
        lose("b");

        assertThatThrownBy(all::lock).isInstanceOf(LockLostException.class);
        assertThat(single("a").getHoldCount()).isOne();
        assertThatThrownBy(all::unlock).isInstanceOf(LockLostException.class).hasMessageContaining("'b'");

        assertThat(locked()).isEmpty();
        assertThat(all.tryLock()).isTrue();
    }

    @Test
    void withAFailingStore_unlockWaitsOneSecondForAllLocks() {
        Lock many = client.multiLock(List.of("abcdefghij".split(""))).asReentrantLock();
        many.lock();
        connection.setThrowing(true);

        long start = System.nanoTime();
        many.unlock();
        Duration waited = Duration.ofNanos(System.nanoTime() - start);

        connection.setThrowing(false);
        assertThat(waited).isBetween(ofSeconds(1), ofSeconds(8));
    }

    @Test
    void isLocked_seesAReaderUnderItsOwnWriteLock_andKeepsAnInterrupt() {
        FencedLock read = client.readWrite("a").read().asReentrantLock();
        client.readWrite("a").write().asReentrantLock().lock();
        Thread.currentThread().interrupt();
        assertThat(read.isLocked()).isFalse();
        assertThat(Thread.interrupted()).isTrue();
        read.lock();
        assertThat(read.isLocked()).isTrue();
    }
}
