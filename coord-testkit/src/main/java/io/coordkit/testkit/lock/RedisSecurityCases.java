package io.coordkit.testkit.lock;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.TestCertificates;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/**
 * Tests locks on Redis servers that require TLS, a client certificate and a user. This user has only the rights that
 * locks need. With correct settings, locks work. With a wrong setting, the client must throw one exception with a
 * one-line message.
 */
public abstract class RedisSecurityCases {
    /** The user and the password, encoded for a URI. */
    protected static final String CREDENTIALS = "locks:p%40ss%3Aw%2Ford";

    private static final String PASSWORD = "p@ss:w/ord";
    private static final Duration MAX_WAIT = ofSeconds(60);

    /** The certificates with which the servers must be started. */
    protected static TestCertificates certificates() {
        return Servers.shared().certificates();
    }

    /**
     * Creates the user for lock clients on a server or a sentinel.
     *
     * @param rights arguments for the Redis command {@code ACL SETUSER}, separated by spaces
     */
    protected static void admit(RedisServer server, String rights) {
        List<String> command = new ArrayList<>(List.of("ACL", "SETUSER", "locks", "on", ">" + PASSWORD));
        command.addAll(List.of(rights.split(" ", -1)));
        server.command(command.toArray(String[]::new));
    }

    /**
     * The URI of the servers.
     *
     * @param tls whether the URI has a scheme for TLS
     * @param credentials the user and the password, encoded as in {@link #CREDENTIALS}
     */
    protected abstract String uri(boolean tls, String credentials);

    /** The server addresses that the message must contain when a client is rejected. */
    protected abstract List<String> addresses();

    /** Additional settings of the lock client. */
    protected Map<String, String> settings() {
        return Map.of();
    }

    /** Opens a lock client by URI. */
    protected static LockClient open(String uri, Map<String, String> settings) {
        return Locks.open(uri, new Settings("", settings), CoordObserver.NONE);
    }

    /** The settings of a client that has a certificate and trusts the given certificate authority. */
    protected final Map<String, String> settings(Path ca) {
        Map<String, String> all = new HashMap<>(settings());
        all.put("ca", ca.toString());
        all.put("keystore", certificates().clientKeyStore().toString());
        all.put("keystore-password", TestCertificates.PASSWORD);
        return all;
    }

    /** Checks that the client is rejected with the given reason, and that the message contains no password. */
    protected final void assertRefused(ThrowingCallable connect, String reason) {
        long start = System.nanoTime();
        assertThatThrownBy(connect)
                .isInstanceOf(BackendUnreachableException.class)
                .satisfies(refusal -> {
                    System.out.println("Security: " + refusal.getMessage() + " ("
                            + (System.nanoTime() - start) / 1_000_000 + " ms)");
                    assertThat(refusal.getMessage())
                            .contains(reason)
                            .contains(addresses())
                            .doesNotContain("\n", "channel", PASSWORD, CREDENTIALS, "wrong");
                });
    }

    private LockClient open(String credentials, Path ca) {
        return open(uri(true, credentials), settings(ca));
    }

    @Test
    void correctSettings_allowLocksAndWaits() throws Exception {
        try (LockClient mine = open(CREDENTIALS, certificates().ca());
                LockClient other = open(CREDENTIALS, certificates().ca())) {
            Hold held = mine.mutex("a").acquire(MAX_WAIT);
            CompletableFuture<Hold> waiting = other.mutex("a").acquireAsync(MAX_WAIT);
            assertThat(Patiently.tryAcquire(other.mutex("a"), ofMillis(500))).isEmpty();
            held.close();
            waiting.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS).close();
        }
    }

    @Test
    void aWrongPasswordOrUser_isRefused() {
        assertRefused(() -> open("locks:wrong", certificates().ca()), "WRONGPASS");
        assertRefused(() -> open("nobody:wrong", certificates().ca()), "WRONGPASS");
    }

    @Test
    void anUntrustedServer_isRefused() {
        assertRefused(() -> open(CREDENTIALS, certificates().strangersCa()), "unable to find valid certification path");
        assertRefused(() -> open(uri(true, CREDENTIALS), settings()), "unable to find valid certification path");
    }

    @Test
    void aClientWithoutCertificateOrTls_isRefused() {
        Map<String, String> anonymous = new HashMap<>(settings());
        anonymous.put("ca", certificates().ca().toString());
        assertRefused(() -> open(uri(true, CREDENTIALS), anonymous), "");
        assertRefused(() -> open(uri(false, CREDENTIALS), settings()), "");
    }

    @Test
    void unusableSettings_areNamed() {
        assertUnusable(true, Map.of("ca", "none.pem"), "none.pem");
        assertUnusable(true, Map.of("ca", certificates().serverKey().toString()), "server-key.pem");
        assertUnusable(true, Map.of("keystore-password", "wrong"), "client.p12");
        assertUnusable(false, Map.of(), "make the URI begin with red");
    }

    private void assertUnusable(boolean tls, Map<String, String> wrong, String named) {
        Map<String, String> all = settings(certificates().ca());
        all.putAll(wrong);
        assertThatThrownBy(() -> open(uri(tls, CREDENTIALS), all))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(named)
                .satisfies(refusal -> assertThat(refusal.getMessage()).doesNotContain(PASSWORD, CREDENTIALS, "wrong"));
    }
}
