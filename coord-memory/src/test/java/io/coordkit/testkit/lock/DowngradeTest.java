package io.coordkit.testkit.lock;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.FencedLock;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.ReadWriteMutex;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.time.ManualScheduler;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which lease applies when a writer keeps only its read lock, under a clock that the test moves. */
@SuppressWarnings("LockNotBeforeTry") // the tests are about the order of locks and unlocks
class DowngradeTest {
    private static final int NO_LEASE = 0;

    private final ManualScheduler time = new ManualScheduler();
    private final LockClient client = Locks.on(
            MemoryLocks.under(time).backend(),
            LockOptions.DEFAULTS,
            new LockRuntime(time, Executors.newSingleThreadExecutor(), CoordObserver.NONE));
    private final ReadWriteMutex books = client.readWrite("books");

    @AfterEach
    void close() {
        client.close();
    }

    private static FencedLock locked(Mutex side, int leaseSeconds) {
        FencedLock lock = (leaseSeconds == NO_LEASE ? side : side.withLease(ofSeconds(leaseSeconds))).asReentrantLock();
        lock.lock();
        return lock;
    }

    /** The writer locks at 0 s, takes the read lock at 2 s, and unlocks the write lock at 4 s. */
    private FencedLock downgraded(int writeLease, int readLease) {
        FencedLock write = locked(books.write(), writeLease);
        time.advance(ofSeconds(2));
        FencedLock read = locked(books.read(), readLease);
        time.advance(ofSeconds(2));
        write.unlock();
        return read;
    }

    @ParameterizedTest
    @CsvSource({"5, 100, 102", "100, 5, 100", "100, 1, 100"})
    void theLaterEndApplies(int writeLease, int readLease, int end) {
        FencedLock read = downgraded(writeLease, readLease);
        time.advance(ofSeconds(end - 4).minusMillis(1));
        assertThat(read.isHeldByCurrentThread()).isTrue();
        time.advance(ofSeconds(1));
        Patiently.await(
                "the release, although the thread has not looked at its lock",
                ofSeconds(20),
                () -> !books.write().asReentrantLock().isLocked());
        assertThat(read.isHeldByCurrentThread()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"5, 0", "0, 5"})
    void noLeaseApplies_ifOneSideHasNone(int writeLease, int readLease) {
        FencedLock read = downgraded(writeLease, readLease);
        time.advance(ofMinutes(5));
        assertThat(read.isHeldByCurrentThread()).isTrue();
    }

    @Test
    void aLostHoldStaysLost() {
        assertThatThrownBy(downgraded(3, NO_LEASE)::unlock).isInstanceOf(LockLostException.class);
    }

    @Test
    void theWritersLeaseApplies_untilItsLastUnlock() {
        FencedLock write = locked(books.write(), 5);
        locked(books.write(), 5);
        locked(books.read(), NO_LEASE);
        write.unlock();
        time.advance(ofSeconds(6));
        assertThat(write.isHeldByCurrentThread()).isFalse();
    }
}
