package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.samples.service.LockStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("extended")
class PausedHolderTest {
    private static final String LOCK = "product:SKU-001";

    @TempDir
    private Path directory = Path.of("unset");

    @Test
    void pausedHolder_losesTheLock_andNoticesItWhenItIsResumed() throws Exception {
        try (DataDirectory data = DataDirectory.kept(directory);
                RedisProcess redis = RedisProcess.in(data);
                PausedHolder holder =
                        PausedHolder.start(data, LOCK, List.of("--lock", "redis", "--lock-uri", redis.url()));
                LockClient locks = Locks.open(redis.url())) {
            try (Hold hold = locks.mutex(LOCK).acquire(Duration.ofMinutes(2))) {
                assertThat(hold.token()).isGreaterThan(holder.token());
            }

            assertThat(holder.resume()).isTrue();
        }
    }

    @Test
    @Tag("soak")
    void locksInMemory_cannotBeHeldByAnotherProcess() throws Exception {
        try (DataDirectory data = DataDirectory.kept(directory);
                EmbeddedServices services = Launched.services(data, LockStore.MEMORY)) {
            assertThatThrownBy(() -> services.pauseHolder(LOCK)).hasMessageContaining("With --lock=memory");
        }
    }
}
