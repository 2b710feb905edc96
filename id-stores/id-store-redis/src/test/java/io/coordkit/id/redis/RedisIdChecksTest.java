package io.coordkit.id.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.id.internal.IdStores;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connections for IDs, and servers that cannot keep the promises for IDs. */
@Tag("extended")
class RedisIdChecksTest {
    private static final Settings FLOOR =
            new Settings("", Map.of("floor", "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0"));

    @Test
    void aServerThatMayEvictRangesIsRefused_andOneThatEvictsOnlyKeysWithATtlIsNot() {
        try (RedisServer server = RedisServer.start("--maxmemory", "100mb", "--maxmemory-policy", "allkeys-lru")) {
            assertThatThrownBy(() -> IdStores.alone().ranges(server.uri(), FLOOR))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("allkeys-lru", "104857600", "noeviction");
            RedisIds.workers(server.uri()).close();
            server.command("CONFIG", "SET", "maxmemory-policy", "volatile-lru");
            IdStores.alone().ranges(server.uri(), FLOOR).close();
        }
    }

    @Test
    void aServerThatRefusesInfoInsideScriptsIsRefused() {
        try (RedisServer server = RedisServer.start()) {
            server.command("ACL", "SETUSER", "blind", "on", ">secret", "~*", "&*", "+@all", "-info");
            String uri = "redis://blind:secret@" + server.address();
            for (ThrowingCallable open :
                    new ThrowingCallable[] {() -> IdStores.alone().ranges(uri, FLOOR), () -> RedisIds.workers(uri)}) {
                assertThatThrownBy(open)
                        .isInstanceOf(ConfigurationException.class)
                        .hasMessageContainingAll("INFO inside scripts", "+info")
                        .hasMessageNotContaining("secret");
            }
        }
    }

    @Test
    void aPortThatDoesNotMatchTheSchemeIsNamed() {
        try (RedisServer server = RedisServer.startTls(Servers.shared().certificates())) {
            assertUnreachable(server.uri().replace("redis:", "rediss:"), "does not speak TLS");
            assertUnreachable(server.tlsUri().replace("rediss:", "redis:"), "speaks TLS");
        }
    }

    @Test
    void aSingleWordBeforeTheHostIsThePasswordAndTheRefusalSaysSo() {
        try (RedisServer server = RedisServer.start("--requirepass", "secret")) {
            RedisIds.workers("REDIS://secret@" + server.address()).close();
            assertThatThrownBy(() -> RedisIds.workers("redis://name@" + server.address()))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("user:password@");
        }
    }

    private static void assertUnreachable(String uri, String reason) {
        assertThatThrownBy(() -> RedisIds.workers(uri))
                .isInstanceOf(BackendUnreachableException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void aProgramEndsAlthoughItHasNotClosedItsStore(@TempDir Path directory) {
        String uri = Servers.shared().redis().uri();
        try (ChildJvm program = ChildJvm.start(LeavesIdsOpen.class, directory.resolve("out"), uri)) {
            assertThat(program.waitFor(Duration.ofMinutes(2))).hasValue(1);
        }
    }
}
