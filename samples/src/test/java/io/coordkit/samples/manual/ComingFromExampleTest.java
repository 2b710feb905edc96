package io.coordkit.samples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.LockClient;
import io.coordkit.lock.memory.MemoryLocks;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;

/** Runs the examples of docs/guides/coming-from.md. */
class ComingFromExampleTest {
    @Test
    void theExamples_run() throws Exception {
        ReentrantLock oldLock = new ReentrantLock();
        try (LockClient locks = MemoryLocks.create().connect()) {
            ComingFromExample.both(oldLock, locks);
        }
        assertThat(oldLock.isLocked()).isFalse();
    }
}
