package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.config.Settings;
import io.coordkit.console.internal.lock.LockSection;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.SectionPage;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.ctl.TestStore.Kind;
import io.coordkit.lock.Hold;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The commands {@code lock ls}, {@code show} and {@code release} on every store. */
@CoordkitServers
@Tag("extended")
class LockCommandsTest {
    private static final Duration WAIT = Duration.ofMinutes(2);

    /** So long that no renewal happens during a test. */
    private static final Duration TTL = Duration.ofMinutes(30);

    static List<Kind> stores() {
        return TestSize.isFull()
                ? List.of(Kind.values())
                : List.of(Kind.REDIS, Kind.REDLOCK, Kind.ETCD, Kind.ZOOKEEPER, Kind.POSTGRESQL);
    }

    private static Map<String, String> settings(TestStore store, String uri) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "coordkit.locks.uri",
                uri,
                "coordkit.key-prefix",
                store.prefix(),
                "coordkit.locks.ttl",
                TTL.toString()));
        if (uri.startsWith("redlock")) {
            settings.putAll(Map.of("coordkit.locks.max-ttl", TTL.toString(), "coordkit.locks.node-timeout", "PT8S"));
        }
        return settings;
    }

    private static Coordkit start(TestStore store, Servers servers) {
        if (store.uri().startsWith("redlock")) { // new nodes would not vote for a whole TTL
            for (RedisServer node : servers.redisNodes(3)) {
                node.command("HSET", store.prefix() + ":ckr:node", "run", node.info("run_id"), "since", "0");
            }
        }
        return Patiently.open(() -> Coordkit.open(CoordkitConfig.fromMap(settings(store, store.uri()))));
    }

    /** An acquire returns with the votes of a quorum, while the last node may still be written. */
    private static void awaitVotesOfAllNodes(TestStore store, int locks) {
        String votes = store.prefix() + ":ckr:*:l:*";
        for (RedisServer node : Servers.shared().redisNodes(3)) {
            Patiently.await(
                    "the votes of " + node.address(),
                    WAIT,
                    () -> node.command("KEYS", votes).lines().count() == locks);
        }
    }

    static Ctl read(Map<String, String> settings, String... arguments) {
        return untilConnected(() -> Ctl.with(settings, arguments));
    }

    /** A slow machine may miss the short limits for connecting. */
    private static Ctl untilConnected(Supplier<Ctl> command) {
        Ctl run = command.get();
        for (int repeats = 0; repeats < 5 && run.code() == ExitCode.UNREACHABLE; repeats++) {
            run = command.get();
        }
        return run;
    }

    @ParameterizedTest
    @MethodSource("stores")
    void reading_changesNothing_andAReleaseNeedsTheSeenToken(Kind kind) throws Exception {
        TestStore store = TestStore.of(kind, Servers.shared());
        Map<String, String> operator = settings(store, store.uri());
        String empty = store.contents().call();
        Ctl first = read(operator, "lock", "ls");
        if (store.uri().startsWith("jdbc")) {
            assertThat(first.expect(ExitCode.CALLED_WRONGLY).err()).contains("coordkit_lock does not exist");
        } else {
            assertThat(first.expect(ExitCode.DONE).out()).isEmpty();
        }
        assertThat(store.contents().call()).isEqualTo(empty);

        try (Coordkit kit = start(store, Servers.shared())) {
            Hold hold = kit.locks().mutex("sku:1").withLease(TTL).acquire(WAIT);
            kit.locks().mutex("sku:<b>\u001b[2J").acquire(WAIT);
            kit.locks().mutex("other").acquire(WAIT);
            if (kind == Kind.REDLOCK) {
                awaitVotesOfAllNodes(store, 3);
            }
            Map<String, String> reader = settings(store, store.reader().call());
            String before = store.contents().call();
            String token = Long.toString(hold.token());

            assertThat(read(reader, "lock", "ls", "sku:").expect(ExitCode.DONE).out())
                    .contains(
                            "sku:1",
                            token,
                            "sku:<b>\\u001b[2J",
                            "." + ProcessHandle.current().pid() + ".")
                    .hasLineCount(3);
            assertThat(read(reader, "lock", "show", "sku:1", "-o", "json")
                            .expect(ExitCode.DONE)
                            .out())
                    .contains("\"token\":\"" + token + "\"", "\"left\":\"PT");
            assertThat(store.contents().call()).isEqualTo(before);

            read(operator, "lock", "release", "sku:1", "--reason=x", "--now", "--token=1024")
                    .expect(ExitCode.BUSY);
            read(operator, "lock", "release", "sku:1", "--reason=x", "--token=" + token)
                    .expect(ExitCode.DONE);
            assertThat(kit.locks().admin().inspect("sku:1").orElseThrow().revoked())
                    .isTrue();
            read(operator, "lock", "release", "sku:1", "--reason=x", "--now").expect(ExitCode.DONE);
            assertThat(kit.locks().admin().inspect("sku:1")).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "POSTGRESQL"})
    void release_withAnAccountThatOnlyReads_isAWrongSetting(Kind kind) throws Exception {
        TestStore store = TestStore.of(kind, Servers.shared());
        try (Coordkit kit = start(store, Servers.shared())) {
            kit.locks().mutex("report").acquire(WAIT);

            Ctl run = read(settings(store, store.reader().call()), "lock", "release", "report", "--reason=x");

            assertThat(run.expect(ExitCode.CALLED_WRONGLY).err())
                    .contains("may write")
                    .doesNotContain("did not answer");
        }
    }

    @Test
    void release_ofANameThatLooksLikeASecret_stillTellsTheResultAndTheReason(@TempDir Path folder) throws Exception {
        TestStore store = TestStore.of(Kind.REDIS, Servers.shared());
        String name = "reset-password=4711x";
        Map<String, String> variables =
                Map.of("COORDKIT_LOCKS_URI", store.uri(), "COORDKIT_KEY_PREFIX", store.prefix());
        try (Coordkit kit = start(store, Servers.shared())) {
            kit.locks().mutex(name).acquire(WAIT);
            Ctl run = untilConnected(() -> {
                try (CtlProcess process = CtlProcess.start(
                        folder, variables, "lock", "release", name, "--now", "--operator=ada", "--reason=it hangs")) {
                    return process.awaitEnd();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            assertThat(run.expect(ExitCode.DONE).err())
                    .contains("ada: it hangs")
                    .doesNotContain(name);
            assertThat(run.out()).contains("Lock 'reset-password=***' was taken from");
            assertThat(read(settings(store, store.uri()), "lock", "show", name).err())
                    .contains("is not held");
        }
    }

    @Test
    void show_ofAFreeLock_usesTheGivenName() {
        TestStore store = TestStore.of(Kind.REDIS, Servers.shared());

        Ctl run = read(settings(store, store.uri()), "lock", "show", "sku:1");

        assertThat(run.expect(ExitCode.NOT_FOUND).err()).contains("Lock 'sku:1' is not held");
    }

    /** Also prints how long the first page and all pages take. */
    @ParameterizedTest
    @MethodSource("stores")
    @Timeout(1800) // at full size, etcd and ZooKeeper need many minutes to grant the locks
    void pages_containEveryLock(Kind kind) throws Exception {
        int count = TestSize.of(120, 100_000);
        try (Servers own = Servers.own()) {
            Servers servers = TestSize.isFull() ? own : Servers.shared();
            TestStore store = TestStore.of(kind, servers);
            try (Coordkit kit = start(store, servers);
                    LockSection locks = LockSection.of(new Settings("", settings(store, store.uri()))
                            .below("coordkit.locks")
                            .withDefaults(Map.of("key-prefix", store.prefix())))) {
                List<CompletableFuture<Hold>> asked = new ArrayList<>();
                for (int i = 0; i < count; i++) {
                    asked.add(kit.locks().mutex("job:" + i).acquireAsync(WAIT));
                    asked.get(Math.max(0, i - 100)).join();
                }
                asked.forEach(CompletableFuture::join);
                Patiently.open(() -> connected(locks));

                Set<String> keys = new HashSet<>();
                long began = System.nanoTime();
                long first = 0;
                String after = "";
                do {
                    SectionPage page = locks.list(new SectionQuery(Map.of("prefix", "job:"), after, count / 200 + 25));
                    first = keys.isEmpty() ? System.nanoTime() - began : first;
                    assertThat(page.rows().size()).isLessThan(count);
                    page.rows().stream().map(SectionRow::key).forEach(keys::add);
                    after = page.next();
                } while (!after.isEmpty());
                assertThat(keys.size()).isEqualTo(count);
                System.out.println(kind + ": the first of " + count + " locks after " + Duration.ofNanos(first)
                        + ", all after " + Duration.ofNanos(System.nanoTime() - began));
                asked.forEach(hold -> hold.join().close());
            }
        }
    }

    private static boolean connected(Section locks) {
        try {
            return locks.show("free").isEmpty();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void release_tellsTheHolderWhoAndWhy_andAsksForTheKindIfSeveralAreHeld() throws Exception {
        TestStore store = TestStore.of(Kind.REDIS, Servers.shared());
        Map<String, String> settings = settings(store, store.uri());
        try (Coordkit kit = start(store, Servers.shared())) {
            Hold mutex = kit.locks().mutex("report").withLease(TTL).acquire(WAIT);
            Hold reader = kit.locks().readWrite("report").read().acquire(WAIT);
            kit.locks().readWrite("report").read().acquire(WAIT);

            assertThat(read(settings, "lock", "ls", "--kind=read").out())
                    .contains("and 1 more", Long.toString(reader.token()))
                    .hasLineCount(2);
            assertThat(read(settings, "lock", "show", "report")
                            .expect(ExitCode.CALLED_WRONGLY)
                            .err())
                    .contains("--kind mutex or --kind read");
            read(settings, "lock", "show", "free").expect(ExitCode.NOT_FOUND);
            read(settings, "lock", "release", "report", "--kind=mutex", "--reason=" + "x".repeat(200))
                    .expect(ExitCode.CALLED_WRONGLY);
            read(settings, "lock", "release", "report", "--kind=mutex", "--operator=ada", "--reason=it hangs")
                    .expect(ExitCode.DONE);

            assertThatThrownBy(() -> mutex.extend(TTL)).hasMessageContaining("ada: it hangs");
            reader.check();
        }
    }
}
