package io.coordkit.testkit.lock;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.FencedLock;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.time.ManualScheduler;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a thread can do after it has lost its reentrant lock, under a clock that the test moves. */
@SuppressWarnings("LockNotBeforeTry") // the tests are about the order of locks and unlocks
class LostReentrantLockTest {
    private final ManualScheduler time = new ManualScheduler();
    private final MemoryLocks store = MemoryLocks.under(time);
    private final LockClient client = Locks.on(
            store.backend(),
            LockOptions.DEFAULTS,
            new LockRuntime(time, Executors.newSingleThreadExecutor(), CoordObserver.NONE));

    @AfterEach
    void close() {
        client.close();
    }

    private FencedLock leased(String name) {
        return client.mutex(name).withLease(ofSeconds(1)).asReentrantLock();
    }

    private void lose(String name) {
        store.forget(name);
        time.advance(ofMinutes(1));
    }

    @Test
    void aThreadThatUnlocksOnlyWhatItHolds_getsTheLockAgain() {
        FencedLock lock = client.mutex("a").asReentrantLock();
        lock.lock();
        long lost = lock.hold().token();
        lose("a");
        assertThatThrownBy(lock::lock).isInstanceOf(LockLostException.class);
        assertThat(lock.isHeldByCurrentThread()).isFalse();

        for (int request = 0; request < 2; request++) {
            lock.lock();
            assertThat(lock.hold().token()).isGreaterThan(lost);
            assertThat(lock.getHoldCount()).isOne();
            lock.unlock();
        }
        assertThatThrownBy(lock::unlock).as("of outer code").isInstanceOf(LockLostException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void aThreadWhoseGuardBeginsWithIsLocked_getsTheLockAgain() {
        FencedLock lock = leased("a");
        lock.lock();
        time.advance(ofSeconds(2));
        assertThatThrownBy(lock::lock).isInstanceOf(LockLostException.class);
        assertThatThrownBy(lock::lock).as("an exception reports no loss").isInstanceOf(LockLostException.class);
        assertThat(lock.isLocked()).isFalse();
        lock.lock();
        assertThat(lock.getHoldCount()).isOne();
    }

    @Test
    void isLockedThatFails_reportsTheLoss() {
        LockBackend backend = store.backend();
        LockBackend withoutAdmin = (LockBackend) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LockBackend.class},
                (proxy, method, arguments) ->
                        method.getName().equals("admin") ? Optional.empty() : method.invoke(backend, arguments));
        try (LockClient blind = Locks.on(
                withoutAdmin,
                LockOptions.DEFAULTS,
                new LockRuntime(time, Executors.newSingleThreadExecutor(), CoordObserver.NONE))) {
            FencedLock lock = blind.mutex("a").withLease(ofSeconds(1)).asReentrantLock();
            lock.lock();
            time.advance(ofSeconds(2));
            assertThatThrownBy(lock::isLocked).isInstanceOf(ConfigurationException.class);
            lock.lock();
            assertThat(lock.getHoldCount()).isOne();
        }
    }

    @Test
    void isLockedThatFindsTheNextHolder_doesNotReportTheLoss() throws InterruptedException {
        FencedLock lock = leased("a");
        lock.lock();
        time.advance(ofSeconds(2));
        Hold next = client.mutex("a").acquire(ofSeconds(20));
        assertThat(lock.isLocked()).isTrue();
        next.close();
        assertThatThrownBy(lock::lock).isInstanceOf(LockLostException.class);
    }

    @Test
    void theOuterUnlockReportsTheLoss_alsoAfterLeasesThatWereNeverUnlocked() {
        FencedLock lock = leased("a");
        for (int reminder = 0; reminder < 3; reminder++) {
            assertThat(lock.tryLock()).isTrue();
            time.advance(ofSeconds(2));
        }
        assertThat(lock.tryLock()).isTrue();
        lock.unlock();
        lock.lock();
        assertThat(lock.getHoldCount()).isOne();
        lock.unlock();
        assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
    }

    @Test
    void theOuterUnlockReportsTheLoss_alsoIfInnerCodeHasSkippedItsUnlock() {
        FencedLock lock = client.mutex("a").asReentrantLock();
        lock.lock();
        lock.lock();
        lose("a");
        assertThat(lock.isHeldByCurrentThread()).isFalse();
        assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
    }

    /** An exception from the write lock's unlock would skip the read lock's unlock in the JDK's pattern. */
    @Test
    void aLossDuringADowngrade_isReportedByTheLastUnlock() {
        FencedLock read = client.readWrite("a").read().asReentrantLock();
        FencedLock write = client.readWrite("a").write().asReentrantLock();
        write.lock();
        read.lock();
        lose("a");
        write.unlock();
        assertThatThrownBy(read::unlock).isInstanceOf(LockLostException.class);
        assertThat(write.tryLock()).isTrue();
    }

    @Test
    void endedLeases_doNotFillTheMemory_andAHeldLockIsNeverForgotten() {
        FencedLock held = client.mutex("held").asReentrantLock();
        assertThat(leased("held").tryLock()).isTrue();
        time.advance(ofSeconds(2));
        assertThat(held.tryLock()).isTrue();

        for (int customer = 0; customer <= 10_000; customer++) {
            assertThat(leased("remind:" + customer).tryLock()).isTrue();
            time.advance(ofSeconds(2));
        }

        Patiently.await(
                "the oldest lease is forgotten",
                ofSeconds(20),
                () -> catchThrowable(leased("remind:0")::hold) instanceof IllegalMonitorStateException);
        assertThatThrownBy(leased("remind:1")::unlock).isInstanceOf(LockLostException.class);
        assertThat(held.isHeldByCurrentThread()).isTrue();
    }
}
