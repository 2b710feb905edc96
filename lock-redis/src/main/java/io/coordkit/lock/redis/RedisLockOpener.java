package io.coordkit.lock.redis;

import io.coordkit.BackendUnreachableException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.config.internal.TlsSettings;
import io.coordkit.redis.internal.ConnectionOptions;
import io.coordkit.redis.internal.PrefixedConnection;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.internal.RedisClients;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisFailure;
import java.time.Duration;

/** Opens locks with a connection of their own. */
final class RedisLockOpener {
    private static final ConnectionOptions.Limits LIMITS =
            new ConnectionOptions.Limits(Duration.ofSeconds(1), Duration.ofSeconds(3), true, 16, 4);

    private RedisLockOpener() {}

    static RedisLockBackend open(RedisAddress address, Settings settings) {
        return open(address, settings, RedisPolicy.of(settings));
    }

    static RedisLockBackend open(RedisAddress address, Settings settings, RedisPolicy policy) {
        KeyPrefix prefix = KeyPrefix.of(settings, "");
        RedisConnection redis =
                connect(address.withLogin(settings, ""), ConnectionOptions.of(LIMITS, address, settings, ""));
        try {
            return RedisLockBackend.over(PrefixedConnection.of(redis, prefix), redis::close, policy);
        } catch (BackendUnreachableException e) {
            redis.close();
            throw new BackendUnreachableException(address + ": " + e.getMessage(), e.getCause());
        } catch (RuntimeException e) {
            redis.close();
            throw e;
        }
    }

    private static RedisConnection connect(RedisAddress address, ConnectionOptions options) {
        try {
            return RedisClients.open(address, options);
        } catch (BackendUnreachableException e) {
            String reason = RedisFailure.reason(e);
            throw new BackendUnreachableException(
                    address + " cannot be used: " + reason
                            + (reason.endsWith(RedisFailure.SILENCE) ? hint(address, options.tls()) : ""),
                    e.getCause());
        }
    }

    /**
     * Suggests a reason for a timeout. A server that expects TLS or a client certificate does not answer a client
     * without it.
     */
    private static String hint(RedisAddress address, TlsSettings tls) {
        if (!address.tls()) {
            return "; if it speaks TLS, make the URI begin with rediss";
        }
        return tls.keys().isPresent() ? "" : "; if it requires a client certificate, set keystore";
    }
}
