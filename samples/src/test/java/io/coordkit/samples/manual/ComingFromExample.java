package io.coordkit.samples.manual;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;

/** The examples of docs/guides/coming-from.md, between the marks. */
final class ComingFromExample {
    private ComingFromExample() {}

    static void both(Lock oldLock, LockClient locks, Consumer<String> done) throws InterruptedException {
        // both begins
        oldLock.lock();
        try (Hold hold = locks.mutex("sku:4711").acquire(Duration.ofSeconds(30))) {
            done.accept("holding both, with token " + hold.token());
        } finally {
            oldLock.unlock();
        }
        // both ends
    }
}
