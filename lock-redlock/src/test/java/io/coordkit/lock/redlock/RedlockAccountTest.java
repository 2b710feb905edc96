package io.coordkit.lock.redlock;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Redis users with few rights, and applications that share the nodes. */
class RedlockAccountTest {
    private static final RedlockOptions OPTIONS = new RedlockOptions(ofMinutes(10), ofSeconds(15));
    /** Far below a third of the TTL, after which every waiter asks again. */
    private static final Duration SOON = ofSeconds(20);

    private static TestNodes nodes;

    @BeforeAll
    static void start() {
        nodes = TestNodes.startReady(3, OPTIONS);
        nodes.answering().forEach(server -> {
            server.command("ACL", "SETUSER", "deaf", "on", ">secret", "~*", "+@all", "resetchannels");
            server.command("ACL", "SETUSER", "shop", "on", ">secret", "~shop:*", "resetchannels", "&shop:*", "+@all");
            for (String prefix : List.of("shop:", "ckr:")) {
                server.command("COPY", RedlockKeys.MARKER, prefix + RedlockKeys.MARKER);
            }
        });
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @Test
    void userWithoutChannels_releases_andWaiterGetsLockSoon() throws Exception {
        try (LockClient holder = open("deaf:secret@", Map.of());
                LockClient waiter = open("deaf:secret@", Map.of())) {
            assertHandedOver(holder, waiter, () -> {});
        }
    }

    @Test
    void userLimitedToPrefix_locksAndIsWoken() throws Exception {
        try (LockClient holder = open("shop:secret@", Map.of("key-prefix", "shop"));
                LockClient waiter = open("shop:secret@", Map.of("key-prefix", "shop"))) {
            assertHandedOver(
                    holder,
                    waiter,
                    () -> Patiently.await(
                            "the subscription",
                            SOON,
                            () -> nodes.server(0).command("PUBSUB", "CHANNELS").contains("shop:ckr:w:")));
        }
    }

    @Test
    void userWithoutArrivalsOnAQuorum_failsAtOnceWithRemedy_andLeavesNoVote() throws Exception {
        admitWithoutArrivals("most", 2);
        try (LockClient client = open("most:secret@", Map.of())) {
            assertThat(client.mutex("refused").acquireAsync(ofMinutes(10)))
                    .failsWithin(SOON)
                    .withThrowableThat()
                    .havingCause()
                    .withCauseInstanceOf(ConfigurationException.class)
                    .withMessageContainingAll("~ckr:*.", "~ckr:*:a:*")
                    .withMessageNotContaining("secret");
            Patiently.await(
                    "the withdrawal of the third node's vote",
                    SOON,
                    () -> nodes.answering().stream()
                            .allMatch(server ->
                                    server.command("KEYS", "*:refused").isBlank()));

            admitWithoutArrivals("most", 0);
            client.mutex("refused").acquire(SOON).closeAndWait(SOON);
        }
    }

    @Test
    void userWithoutArrivalsOnOneNode_locks_andIsWarnedOnce() throws Exception {
        admitWithoutArrivals("one", 1);
        PrintStream before = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, UTF_8));
        try (LockClient client = open("one:secret@", Map.of())) {
            // The client opens as soon as a quorum is connected, so the first calls may miss the node.
            Patiently.await("the warning", SOON, () -> {
                client.mutex("b").acquireAsync(SOON).join().close();
                return log.toString(UTF_8).contains("cannot vote");
            });
            client.mutex("c").acquire(SOON).closeAndWait(SOON);
        } finally {
            System.setErr(before);
        }
        assertThat(log.toString(UTF_8)).containsOnlyOnce(nodes.server(0).address() + " cannot vote");
    }

    /** Creates a user that lacks the keys of arrivals on the first nodes. */
    private static void admitWithoutArrivals(String user, int limitedNodes) {
        for (int i = 0; i < 3; i++) {
            String keys = i < limitedNodes ? "~ckr:node ~ckr:*:[lq]:* ~ckr:*:h" : "~ckr:*";
            nodes.server(i).command(("ACL SETUSER " + user + " reset on >secret +@all &* " + keys).split(" ", -1));
        }
    }

    /** The keys with the prefix {@code ckr} begin like those without a prefix. */
    @Test
    void prefixes_doNotSeeEachOther() throws Exception {
        try (LockClient plain = open("", Map.of());
                LockClient prefixed = open("", Map.of("key-prefix", "ckr"))) {
            for (String name : List.of("own:both", "own:plain")) {
                var _ = plain.mutex(name).acquire(SOON);
            }
            for (String name : List.of("own:both", "own:prefixed")) {
                var _ = prefixed.mutex(name).acquire(SOON);
            }
            assertThat(plain.admin().list("own:", 10)).containsExactly("own:both", "own:plain");
            assertThat(prefixed.admin().list("own:", 10)).containsExactly("own:both", "own:prefixed");
        }
    }

    @Test
    void leaseAboveMaxTtl_isRefusedWithRemedy_andChangesNothing() throws Exception {
        try (LockClient client = open("", Map.of())) {
            assertThatThrownBy(
                            () -> client.mutex("job").withLease(ofMinutes(11)).acquire(SOON))
                    .hasRootCauseInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("lease of PT11M", "max-ttl of PT10M", "raise max-ttl");
            try (Hold hold = client.mutex("job").withLease(ofMinutes(10)).acquire(SOON)) {
                assertThatThrownBy(() -> hold.extend(ofMinutes(11)))
                        .hasMessageContainingAll("lease of PT11M", "max-ttl of PT10M", "raise max-ttl");
                hold.check();
            }
        }
    }

    private static void assertHandedOver(LockClient holder, LockClient waiter, Runnable beforeRelease)
            throws Exception {
        Hold held = holder.mutex("a").acquire(SOON);
        CompletableFuture<Hold> waiting = waiter.mutex("a").acquireAsync(SOON.multipliedBy(3));
        Patiently.await(
                "the waiter",
                SOON,
                () -> nodes.answering().stream()
                                .filter(server ->
                                        !server.command("KEYS", "*:q:a").isBlank())
                                .count()
                        > 1);
        beforeRelease.run();
        held.closeAndWait(SOON);
        waiting.get(SOON.toSeconds(), TimeUnit.SECONDS).closeAndWait(SOON);
    }

    private static LockClient open(String login, Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(more);
        settings.putAll(Map.of("ttl", "PT10M", "max-ttl", "PT10M", "node-timeout", "PT15S"));
        String uri = nodes.uri().replace("://", "://" + login);
        return Patiently.open(() -> Locks.open(uri, new Settings("", settings), CoordObserver.NONE));
    }
}
