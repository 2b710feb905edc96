package io.coordkit.lock.redis;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A client that gets no answer sends its request again, and the network can deliver the first copy late. */
class RedisLateRequestTest {

    @Test
    void lateCopy_doesNotShortenLease() {
        RedisServer server = Servers.shared().redis();
        String name = "late:" + UUID.randomUUID();
        RedisKeys keys = RedisKeys.of(name);
        RedisLockBackend backend = RedisOpener.open(RedisAddress.parse(server.uri()), Settings.NONE, false);
        RedisMutexRequest request = new RedisMutexRequest(backend, name, ofSeconds(30), () -> {});
        request.request().toCompletableFuture().join();
        request.keepFor(ofHours(1)).toCompletableFuture().join();
        List<Object> answer = backend.request(keys, List.of(request.id(), "30000", "0", "1"))
                .toCompletableFuture()
                .join();
        assertThat(String.valueOf(answer.get(0))).isEqualTo("1");
        assertThat(Long.parseLong(server.command("PTTL", keys.lock()))).isGreaterThan(1_000_000);
        request.abandon().toCompletableFuture().join();
        backend.close();
    }
}
