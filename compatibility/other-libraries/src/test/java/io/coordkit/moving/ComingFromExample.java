package io.coordkit.moving;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.Lock;

/** The code of docs/guides/coming-from.md. */
final class ComingFromExample {
    private ComingFromExample() {}

    /** The two calls of the other library. */
    interface OldLock {
        void lock() throws Exception;

        void unlock() throws Exception;
    }

    static void both(OldLock oldLock, LockClient locks, Runnable work) throws Exception {
        Lock newLock = locks.mutex("sku:4711").asReentrantLock();
        oldLock.lock();
        try {
            newLock.lock();
            try {
                work.run();
            } finally {
                newLock.unlock();
            }
        } finally {
            oldLock.unlock();
        }
    }

    static void job(LockClient locks, Runnable job) throws InterruptedException {
        Optional<Hold> free = locks.mutex("daily-invoices")
                .withLease(Duration.ofMinutes(5), Duration.ofHours(1)) // lockAtLeastFor, lockAtMostFor
                .tryAcquire();
        if (free.isPresent()) {
            try (Hold hold = free.get()) {
                hold.check();
                job.run();
            }
        }
    }
}
