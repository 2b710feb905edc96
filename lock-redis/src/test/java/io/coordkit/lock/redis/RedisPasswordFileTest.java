package io.coordkit.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisCluster;
import io.coordkit.testkit.server.RedisSentinels;
import io.coordkit.testkit.server.RedisServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Passwords change in their files and on the servers, while lock clients run. */
class RedisPasswordFileTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);

    @Test
    void oneServer(@TempDir Path folder) throws Exception {
        try (RedisServer server = RedisServer.start()) {
            locksContinue(server.uri(), List.of(server), folder.resolve("password"));
        }
    }

    @Test
    @Tag("topology")
    void cluster(@TempDir Path folder) throws Exception {
        try (RedisCluster redis = RedisCluster.start()) {
            locksContinue(redis.uri(), redis.servers(), folder.resolve("password"));
        }
    }

    private static void locksContinue(String uri, List<RedisServer> servers, Path file) throws Exception {
        Files.writeString(file, "first\n");
        setPassword(servers, "first");
        Map<String, String> settings = Map.of("user", "locks", "password-file", file.toString(), "ttl", "PT10M");
        try (LockClient mine = open(uri, settings);
                LockClient other = open(uri, settings)) {
            Hold held = mine.mutex("a").acquire(MAX_WAIT);
            CompletableFuture<Hold> waiting = other.mutex("a").acquireAsync(MAX_WAIT.multipliedBy(3));
            awaitOnAny(servers, "ck:", "PUBSUB", "CHANNELS");

            Files.writeString(file, "second\n");
            setPassword(servers, "second");
            mine.mutex("b").acquire(MAX_WAIT).close();

            servers.forEach(server -> server.command("ACL", "LOG", "RESET"));
            setPassword(servers, "third");
            awaitOnAny(servers, "locks", "ACL", "LOG"); // a rejected login
            Files.writeString(file, "third\n");
            mine.mutex("c").acquire(MAX_WAIT).close();

            awaitOnAny(servers, "ck:", "PUBSUB", "CHANNELS");
            held.close();
            assertThat(waiting.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS).token())
                    .isGreaterThan(held.token());
            waiting.join().close();
        }
    }

    /** Also ends the user's connections. */
    private static void setPassword(List<RedisServer> servers, String password) {
        for (RedisServer server : servers) {
            String rights = RedisSecurityTest.RIGHTS + " +cluster";
            server.command(("ACL SETUSER locks on resetpass >" + password + " " + rights).split(" ", -1));
            server.command("CLIENT", "KILL", "USER", "locks");
        }
    }

    private static void awaitOnAny(List<RedisServer> servers, String text, String... command) {
        Patiently.await(
                List.of(command) + " to show " + text,
                MAX_WAIT,
                () -> servers.stream()
                        .anyMatch(server -> server.command(command).contains(text)));
    }

    /** The servers require no login. The client can follow the failover only if it knows the new password. */
    @Test
    @Tag("topology")
    void sentinels(@TempDir Path folder) throws Exception {
        try (RedisSentinels redis = RedisSentinels.start()) {
            RedisServer first = redis.primary();
            List<RedisServer> replicas = redis.replicas();
            Path file = Files.writeString(folder.resolve("password"), "first\n");
            for (RedisServer sentinel : redis.sentinels()) {
                sentinel.command("ACL", "SETUSER", "admin", "on", ">admin", "&*", "+@all");
                sentinel.command("ACL", "SETUSER", "asker", "on", ">first", "&*", "+@all");
                sentinel.command("SENTINEL", "CONFIG", "SET", "sentinel-user", "admin");
                sentinel.command("SENTINEL", "CONFIG", "SET", "sentinel-pass", "admin");
            }
            redis.sentinels().forEach(sentinel -> sentinel.command("ACL", "SETUSER", "default", "off"));
            try (LockClient locks =
                    open(redis.uri(), Map.of("sentinel-user", "asker", "sentinel-password-file", file.toString()))) {
                Files.writeString(file, "second\n");
                for (RedisServer sentinel : redis.sentinels()) {
                    asAdmin(sentinel, "ACL SETUSER asker resetpass >second");
                    asAdmin(sentinel, "CLIENT KILL USER asker");
                }

                RedisServer sentinel = redis.sentinels().get(0);
                Patiently.await(
                        "a failover begins",
                        MAX_WAIT,
                        () -> !asAdmin(sentinel, "SENTINEL FAILOVER " + RedisSentinels.MASTER_NAME)
                                .contains("-"));
                Patiently.await(
                        "a replica is promoted",
                        MAX_WAIT,
                        () -> replicas.stream()
                                .anyMatch(replica -> replica.info("role").equals("master")));
                first.kill9();

                locks.mutex("a").acquire(MAX_WAIT).close();
            }
        }
    }

    /** Returns the replies in the form of Redis' protocol, in which an error begins with a minus sign. */
    private static String asAdmin(RedisServer server, String command) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.getOutputStream()
                    .write(("AUTH admin admin\r\n" + command + "\r\n").getBytes(StandardCharsets.UTF_8));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static LockClient open(String uri, Map<String, String> settings) {
        return Patiently.open(() -> Locks.open(uri, new Settings("", settings), CoordObserver.NONE));
    }
}
