package io.coordkit.testkit.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.lock.spi.LockBackend;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class MemoryThreadsContractTest extends LockThreadsContract {
    @RegisterExtension
    static final BaseLine BASE_LINE = BaseLine.ofThreads();

    private final MemoryLocks store = MemoryLocks.create();

    @Override
    protected LockBackend openBackend() {
        return store.backend();
    }

    @Test
    void L38_seesAClientThatIsNotClosed() throws Exception {
        try (LockClient client = store.connect();
                Hold hold = client.mutex("seen").acquire(patience())) {
            assertThat(hold.isHeld()).isTrue();
            assertThat(BASE_LINE.left()).containsOnlyKeys("threads");
        }
    }

    @Test
    void L39_allowsThatThreadsWaitForTheInitialisationOfAClass() throws Exception {
        List<String> pinned;
        try (PinnedThreads recording = PinnedThreads.recording()) {
            Thread first = Thread.startVirtualThread(SlowClass::use);
            Thread second = Thread.startVirtualThread(SlowClass::use);
            first.join();
            second.join();
            pinned = recording.stop();
        }
        assertThat(pinned).isNotEmpty().allMatch(LockThreadsContract::loadsClass);
    }

    private static final class SlowClass {
        static {
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
        }

        static void use() {}
    }
}
