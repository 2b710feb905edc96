package io.coordkit.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.TlsSettings;
import io.coordkit.lock.Locks;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisFailure;
import io.coordkit.redis.internal.TlsProbe;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first connection to the nodes, and programs that end without closing it. */
@Tag("extended")
class RedlockStartTest {
    private static TestNodes nodes;

    @BeforeAll
    static void start() {
        nodes = TestNodes.startReady(3, RedlockOptions.DEFAULTS);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    /**
     * Classes are loaded here when the timeout for servers has passed, because only then are the servers checked by
     * plain socket.
     */
    @Test
    void startLimit_excludesLoadingOfClasses() {
        CountDownLatch loaded = new CountDownLatch(1);
        Supplier<Optional<String>> answers = () -> {
            loaded.countDown();
            return Optional.empty();
        };
        open(loaded, answers, new AtomicLong()).close();
    }

    /** The server answers but does not admit this client, for example because a certificate is missing. */
    @Test
    void processThatLoadsNoClasses_getsNoExtraTime() {
        CountDownLatch never = new CountDownLatch(1);
        assertThatThrownBy(() -> open(never, Optional::empty, null)).isInstanceOf(BackendUnreachableException.class);
        never.countDown();
    }

    @Test
    void silentNodes_areReportedAfterStartLimit() {
        CountDownLatch never = new CountDownLatch(1);
        assertThatThrownBy(() -> open(never, () -> Optional.of(RedisFailure.SILENCE), new AtomicLong()))
                .isInstanceOf(BackendUnreachableException.class)
                .hasMessageContainingAll("3 of 3 nodes", "no answer in time");
        never.countDown();
    }

    @Test
    void tlsMismatch_isReportedWhileTheClientLibraryStillWaits() {
        CountDownLatch never = new CountDownLatch(1);
        String withTls = nodes.uris().getFirst().replace("redis:", "rediss:");
        assertThatThrownBy(() -> open(never, () -> TlsProbe.fault(withTls), null))
                .isInstanceOf(BackendUnreachableException.class)
                .hasMessageContaining("does not speak TLS");
        never.countDown();
    }

    /** @param classes the number of loaded classes, which grows with each call; null if no classes are loaded */
    private static RedlockNodes open(
            CountDownLatch loaded, Supplier<Optional<String>> probe, @Nullable AtomicLong classes) {
        return RedlockNodes.open(
                nodes.uris().stream()
                        .map(uri -> new RedlockNodes.Access(uri, () -> connect(uri, loaded), probe))
                        .toList(),
                RedlockOptions.DEFAULTS,
                System::nanoTime,
                () -> classes == null ? 0 : classes.addAndGet(1_000),
                true);
    }

    private static RedisConnection connect(String uri, CountDownLatch loaded) {
        try {
            loaded.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        return RedlockConnection.connect(RedlockConnection.node(uri), TlsSettings.NONE, Optional.empty());
    }

    @Test
    void program_endsWithoutClosingItsLocks(@TempDir Path directory) {
        try (ChildJvm program = ChildJvm.start(LeavesLocksOpen.class, directory.resolve("out"), nodes.uri())) {
            assertThat(program.waitFor(Duration.ofMinutes(2))).hasValue(1);
        }
    }

    @Test
    void tlsMismatch_isReported() {
        assertThatThrownBy(() -> Locks.open(nodes.uri().replace("redlock:", "redlocks:")))
                .isInstanceOf(BackendUnreachableException.class)
                .hasMessageContaining("port " + nodes.server(1).port() + " does not speak TLS");
        List<RedisServer> servers = List.of(
                RedisServer.startTls(Servers.shared().certificates()),
                RedisServer.startTls(Servers.shared().certificates()),
                RedisServer.startTls(Servers.shared().certificates()));
        String tls = servers.stream().map(RedisServer::tlsUri).collect(Collectors.joining(","));
        assertThatThrownBy(() -> Locks.open("redlock://" + tls.replace("rediss://", "")))
                .isInstanceOf(BackendUnreachableException.class)
                .hasMessageContaining("speaks TLS");
        servers.forEach(RedisServer::close);
    }

    @Test
    void nodeWithoutInfoInScripts_isRefused() {
        nodes.server(1).command("ACL", "SETUSER", "blind", "on", ">secret", "~*", "&*", "+@all", "-info");
        List<String> uris = nodes.uris().stream()
                .map(uri -> uri.equals(nodes.uris().get(1)) ? uri.replace("redis://", "redis://blind:secret@") : uri)
                .toList();
        assertThatThrownBy(() -> RedlockLocks.connect(uris.toArray(String[]::new)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(nodes.uris().get(1), "INFO inside scripts", "+info", "lock-redis");
    }
}
