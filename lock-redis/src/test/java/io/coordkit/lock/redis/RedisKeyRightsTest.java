package io.coordkit.lock.redis;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.observe.CoordObserver;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisServer;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A Redis user who may use all keys of a mutex except for its arrivals. */
class RedisKeyRightsTest {
    private static final Duration SOON = ofSeconds(20);
    private static final String ARRIVALS = "~shop:ck:{*}:a:*";
    private static final Settings SETTINGS = new Settings("", Map.of("ttl", "PT10M", "key-prefix", "shop"));

    @AutoClose
    private final RedisServer server = RedisServer.start();

    @BeforeEach
    void limitTheUser() {
        server.command(
                "ACL", "SETUSER", "app", "on", ">secret", "+@all", "&*", "~shop:ck:{*}:[lq]:*", "~shop:ck:{*}:h");
    }

    @Test
    void acquire_failsAtOnceWithTheRemedy_andStoresNothing() throws Exception {
        try (LockClient client = open("app:secret@")) {
            assertThat(client.mutex("a").acquireAsync(ofMinutes(10)))
                    .failsWithin(SOON)
                    .withThrowableThat()
                    .havingCause()
                    .withCauseInstanceOf(ConfigurationException.class)
                    .withMessageContainingAll("~shop:ck:*", ARRIVALS)
                    .withMessageNotContaining("secret");
            assertThat(server.command("DBSIZE")).as("only the marker").isEqualTo("1");

            server.command("ACL", "SETUSER", "app", ARRIVALS);
            client.mutex("a").acquire(SOON).closeAndWait(SOON);
        }
    }

    /** Releases are sent in batches, so a refused one would also keep other locks held. */
    @Test
    void refusedRequest_sendsNoRelease() {
        RedisAddress address = RedisAddress.parse("redis://app:secret@" + server.address());
        try (RedisLockBackend backend = Patiently.open(() -> RedisLockOpener.open(address, SETTINGS))) {
            Candidacy request = backend.stand("a", ofMinutes(10), () -> {});

            assertThat(request.request()).failsWithin(SOON).withThrowableThat().withMessageContaining(ARRIVALS);
            assertThat(request.abandon()).succeedsWithin(SOON);
        }
    }

    @Test
    void forcedRelease_namesTheRemedy() throws Exception {
        try (LockClient holder = open("");
                LockClient operator = open("app:secret@");
                Hold hold = holder.mutex("a").acquire(SOON)) {
            assertThatThrownBy(() -> operator.admin().forceReleaseImmediately("a", "a test"))
                    .hasMessageContaining(ARRIVALS);
            assertThat(hold.isHeld()).isTrue();
        }
    }

    private LockClient open(String login) {
        return Patiently.open(() -> Locks.open("redis://" + login + server.address(), SETTINGS, CoordObserver.NONE));
    }
}
