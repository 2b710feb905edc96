package io.coordkit.samples.manual;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import java.time.Duration;
import java.util.concurrent.locks.Lock;

/** The code of docs/guides/coming-from.md. */
final class ComingFromExample {
    private ComingFromExample() {}

    static void both(Lock oldLock, LockClient locks) throws InterruptedException {
        oldLock.lock();
        try (Hold hold = locks.mutex("sku:4711").acquire(Duration.ofSeconds(30))) {
            System.out.println("Holding both, with token " + hold.token());
        } finally {
            oldLock.unlock();
        }
    }
}
