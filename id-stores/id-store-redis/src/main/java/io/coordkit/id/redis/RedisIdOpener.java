package io.coordkit.id.redis;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.redis.internal.ConnectionOptions;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.internal.RedisClients;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisFailure;
import io.coordkit.redis.internal.ServerUris;
import java.time.Duration;
import java.util.regex.Pattern;

/** Opens a connection for IDs, with few threads and short timeouts. */
final class RedisIdOpener {
    private static final ConnectionOptions.Limits LIMITS =
            new ConnectionOptions.Limits(Duration.ofSeconds(1), Duration.ofSeconds(3), true, 4, 2);
    private static final Pattern SEVERAL_SERVERS = Pattern.compile("(?i)rediss?\\+");

    private RedisIdOpener() {}

    /** @param keyStart the prefix before the keys of the settings, {@code worker-} or nothing */
    static RedisConnection open(String uri, Settings settings, String keyStart) {
        RedisAddress address = parse(uri).withLogin(settings, keyStart);
        try {
            return RedisClients.open(address, ConnectionOptions.of(LIMITS, address, settings, keyStart));
        } catch (BackendUnreachableException e) {
            String reason = RedisFailure.reason(e);
            if (RedisFailure.isRefusedLogin(reason)) {
                throw new ConfigurationException(
                        address + " refused the login: " + reason + ". Correct the user and the password", e);
            }
            throw new BackendUnreachableException(address + " did not answer: " + reason, e.getCause());
        }
    }

    /** The URI of a single server may have a query, which is ignored. */
    private static RedisAddress parse(String uri) {
        return SEVERAL_SERVERS.matcher(uri).lookingAt() ? RedisAddress.parse(uri) : ServerUris.parse(uri, "Redis URI");
    }
}
