package io.coordkit.id.redis;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.config.TlsSettings;
import io.coordkit.redis.internal.ConnectionOptions;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.internal.RedisClients;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisFailure;
import io.coordkit.redis.internal.ServerUris;
import java.time.Duration;
import java.util.Optional;

/** Opens a connection for ids, with few threads and short timeouts. */
final class RedisOpener {
    private static final ConnectionOptions.Limits LIMITS =
            new ConnectionOptions.Limits(Duration.ofSeconds(1), Duration.ofSeconds(3), true, 4, 2);

    private RedisOpener() {}

    /** @param client the name of the client library; empty for the first one that is available */
    static RedisConnection open(String uri, Optional<String> client) {
        RedisAddress address = ServerUris.parse(uri, "Redis URI");
        try {
            return RedisClients.open(address, new ConnectionOptions(LIMITS, TlsSettings.NONE, client));
        } catch (BackendUnreachableException e) {
            String reason = RedisFailure.reason(e);
            if (RedisFailure.isRefusedLogin(reason)) {
                throw new ConfigurationException(
                        address + " refused the login: " + reason + ". Correct the user and the password in the URI",
                        e);
            }
            throw new BackendUnreachableException(address + " did not answer: " + reason, e.getCause());
        }
    }
}
