package io.coordkit.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Locks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisServer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The setting {@code lazy}, with a Redis that is down when the client is opened. */
class RedisLazyTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    @Test
    void lazyClient_opensWithoutRedis_andWorksWhenRedisIsUp() throws Exception {
        try (RedisServer server = RedisServer.start()) {
            server.kill9();
            assertThatThrownBy(() -> Locks.open(server.uri())).isInstanceOf(BackendUnreachableException.class);

            Settings lazy = new Settings("coordkit.locks.", Map.of("lazy", "true", "ttl", "PT18S"));
            try (LockClient locks = Locks.open(server.uri(), lazy, CoordObserver.NONE)) {
                assertThatThrownBy(() -> locks.mutex("sku").tryAcquire()).isInstanceOf(LockUnreachableException.class);
                CompletableFuture<Hold> waiting = locks.mutex("sku").acquireAsync(MAX_WAIT);
                server.restart();
                try (Hold hold = waiting.get()) {
                    Patiently.awaitRenewal(hold);
                }
                try (Hold next = locks.mutex("sku").acquire(MAX_WAIT)) {
                    assertThat(locks.admin().inspect(next.name())).isPresent();
                }
            }
        }
    }
}
