package examples.manual;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.memory.MemoryLocks;
import java.time.Duration;

/** The code of docs/guides/testing.md for locks without a server. */
final class MemoryLocksExample {
    private MemoryLocksExample() {}

    static boolean isBusyForOthers() throws InterruptedException {
        MemoryLocks store = MemoryLocks.create();
        try (LockClient mine = store.connect(); // two clients are like two processes
                LockClient other = store.connect();
                Hold hold = mine.mutex("sku:4711").acquire(Duration.ofSeconds(2))) {
            return other.mutex(hold.name()).tryAcquire().isEmpty(); // true: the lock is busy
        }
    }
}
