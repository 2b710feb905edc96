package io.coordkit.id.redis;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.internal.IdStores;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Applications that share a Redis, each with a key prefix and a user that is limited to it. */
class RedisIdPrefixTest {
    private final RedisServer server = Servers.shared().redis();
    private final String tag = "prefixed-" + UUID.randomUUID();

    @Test
    void ranges_areCountedForEachPrefix() {
        try (RangeAllocator shop = ranges("shop");
                RangeAllocator blog = ranges("blog")) {
            assertThat(shop.allocate(tag)).isEqualTo(blog.allocate(tag));
        }
        assertThat(server.command("EXISTS", "shop:ck:ids:{" + tag + "}:r")).isEqualTo("1");
    }

    @Test
    void workerNumbers_areLeasedForEachPrefix() {
        try (WorkerLeaseSource shop = workers("shop");
                WorkerLeaseSource blog = workers("blog")) {
            assertThat(shop.acquire(tag, 1, ofSeconds(60)).worker()).isZero();
            assertThat(blog.acquire(tag, 1, ofSeconds(60)).worker()).isZero();
        }
        assertThat(server.command("EXISTS", "shop:ck:ids:{" + tag + "}:w")).isEqualTo("1");
    }

    private RangeAllocator ranges(String prefix) {
        String floor = "jdbc:h2:mem:" + prefix + tag + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0";
        Settings settings = new Settings("", Map.of("key-prefix", prefix, "floor", floor));
        return Patiently.open(() -> IdStores.alone().ranges(uriOf(prefix), settings));
    }

    private WorkerLeaseSource workers(String prefix) {
        Settings settings = new Settings("", Map.of("worker-key-prefix", prefix));
        return Patiently.open(() -> IdStores.alone().workers(uriOf(prefix), settings));
    }

    private String uriOf(String user) {
        server.command("ACL", "SETUSER", user, "on", ">secret", "~" + user + ":*", "+@all");
        return "redis://" + user + ":secret@" + server.address();
    }
}
