package io.coordkit.lock.redlock;

import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.config.internal.TlsSettings;
import io.coordkit.redis.internal.ConnectionOptions;
import io.coordkit.redis.internal.PrefixedConnection;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.internal.RedisClients;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisFailure;
import io.coordkit.redis.internal.ServerUris;
import io.coordkit.redis.internal.TlsProbe;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Connects to the nodes and creates the backend for locks. */
final class RedlockConnection {
    /**
     * The timeout for a call is longer than callers wait for an answer, because a release is useful even if it
     * arrives late. Calls are not retried, because the answer to a late repetition would not be counted.
     *
     * <p>The timeout for connecting is long enough for the JVM to load the classes that it needs for the first
     * connection. No caller waits until a single node is connected.
     */
    private static final ConnectionOptions.Limits LIMITS =
            new ConnectionOptions.Limits(Duration.ofSeconds(3), Duration.ofSeconds(10), false, 16, 2);

    private RedlockConnection() {}

    /** Parses the URI of one node, which begins with {@code redis://}, or with {@code rediss://} for TLS. */
    static RedisAddress node(String uri) {
        return ServerUris.parse(uri, "Redlock node");
    }

    /**
     * Creates a backend with new connections, which are closed with the backend.
     *
     * @param client the name of the client library; empty for the first one that is available
     * @param isChecked see {@link RedlockNodes.Access}
     */
    static RedlockLockBackend open(
            List<RedisAddress> addresses,
            RedlockOptions options,
            TlsSettings tls,
            KeyPrefix prefix,
            Optional<String> client,
            boolean isChecked) {
        List<RedlockNodes.Access> accesses = new ArrayList<>();
        for (RedisAddress address : addresses) {
            String label = address.uris().get(0);
            accesses.add(new RedlockNodes.Access(
                    label,
                    () -> PrefixedConnection.of(connect(address, tls, client), prefix),
                    () -> TlsProbe.fault(label),
                    isChecked));
        }
        return open(accesses, options, true);
    }

    /** Creates a backend that uses connections of the caller. */
    static RedlockLockBackend over(List<? extends RedisConnection> connections, RedlockOptions options) {
        List<RedlockNodes.Access> accesses = new ArrayList<>();
        for (RedisConnection connection : connections) {
            Optional<String> address = connection.address();
            String label = address.orElse("number " + (accesses.size() + 1));
            if (!connection.nameInRedis(RedlockKeys.CHANNEL_PREFIX).equals(RedlockKeys.CHANNEL_PREFIX)) {
                throw new ConfigurationException("Redlock node " + label + " must be reached without a NameMapper");
            }
            accesses.add(new RedlockNodes.Access(
                    label,
                    () -> connection,
                    () -> address.map(TlsProbe::fault).orElse(Optional.of(RedisFailure.SILENCE))));
        }
        return open(accesses, options, false);
    }

    private static RedlockLockBackend open(List<RedlockNodes.Access> accesses, RedlockOptions options, boolean owned) {
        RedlockNodes nodes = RedlockNodes.open(accesses, options, System::nanoTime, owned);
        return new RedlockLockBackend(nodes, options, InstantSource.system(), System::nanoTime);
    }

    static RedisConnection connect(RedisAddress address, TlsSettings tls, Optional<String> client) {
        return RedisClients.open(address, new ConnectionOptions(LIMITS, tls, client));
    }
}
