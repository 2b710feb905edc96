package io.coordkit.samples.limits;

import io.coordkit.samples.service.StartupException;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Opens a Redis client that fails fast, because every call of the service waits for its answer. */
final class LimitRedis {
    /** The environment variable with the password. */
    static final String PASSWORD = "COORDKIT_LIMIT_PASSWORD";

    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final Pattern FORMAT = Pattern.compile("rediss?://([\\w.-]+|\\[[\\da-fA-F:]+]):\\d{1,5}");

    private LimitRedis() {}

    /**
     * Creates a client. It connects when it is first used, so the service also starts while Redis is away.
     *
     * @throws StartupException if the address is malformed; it must not contain a password
     */
    static RedissonClient open(String address, Optional<String> password) {
        return open(address, password, TIMEOUT);
    }

    /** @param timeout how long to wait for a connection, and for an answer */
    static RedissonClient open(String address, Optional<String> password, Duration timeout) {
        if (!FORMAT.matcher(address).matches()) {
            throw new StartupException(
                    "--limit-redis must look like redis://HOST:PORT. Set its password in " + PASSWORD);
        }
        Config config = new Config();
        config.setLazyInitialization(true);
        password.ifPresent(config::setPassword);
        config.useSingleServer()
                .setAddress(address)
                .setConnectionMinimumIdleSize(1)
                .setSubscriptionConnectionMinimumIdleSize(0)
                .setConnectTimeout((int) timeout.toMillis())
                .setTimeout((int) timeout.toMillis())
                .setRetryAttempts(0);
        return Redisson.create(config);
    }
}
