package io.coordkit.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisEndpoint;
import io.coordkit.testkit.server.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The connections to all nodes become useless, and the client opens new ones. */
class RedlockReconnectTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);

    @Test
    void newPassword_isReadFromItsFile(@TempDir Path folder) throws Exception {
        List<RedisServer> nodes = RedisServer.startSeveral(3);
        Path file = Files.writeString(folder.resolve("password"), "first");
        setPassword(nodes, "first");
        String hosts = nodes.stream().map(RedisServer::address).collect(Collectors.joining(","));
        try (LockClient locks = open(hosts, Map.of("user", "locks", "password-file", file.toString()))) {
            long before = token(locks);

            setPassword(nodes, "second");
            Patiently.await(
                    "a login is refused",
                    MAX_WAIT,
                    () -> nodes.get(0).command("ACL", "LOG").contains("locks"));
            Files.writeString(file, "second");

            assertThat(token(locks)).isGreaterThan(before);
        } finally {
            nodes.forEach(RedisServer::close);
        }
    }

    private static void setPassword(List<RedisServer> nodes, String password) {
        for (RedisServer node : nodes) {
            node.command("ACL", "SETUSER", "locks", "on", "resetpass", ">" + password, "~*", "&*", "+@all");
            node.command("CLIENT", "KILL", "USER", "locks");
        }
    }

    @Test
    void demotedNodes_areLeft() throws Exception {
        try (RedisEndpoint one = RedisEndpoint.start();
                RedisEndpoint two = RedisEndpoint.start();
                RedisEndpoint three = RedisEndpoint.start()) {
            List<RedisEndpoint> nodes = List.of(one, two, three);
            String hosts = nodes.stream().map(node -> node.network().address()).collect(Collectors.joining(","));
            try (LockClient locks = open(hosts, Map.of())) {
                long before = token(locks);

                nodes.forEach(RedisEndpoint::failOver);

                assertThat(token(locks)).isGreaterThan(before);
            }
        }
    }

    private static long token(LockClient locks) throws InterruptedException {
        try (Hold hold = locks.mutex("a").acquire(MAX_WAIT)) {
            return hold.token();
        }
    }

    private static LockClient open(String hosts, Map<String, String> login) {
        Map<String, String> settings = new HashMap<>(login);
        settings.putAll(Map.of("ttl", "PT2S", "max-ttl", "PT2S"));
        return Patiently.open(() -> Locks.open("redlock://" + hosts, new Settings("", settings), CoordObserver.NONE));
    }
}
