package io.coordkit.redis.internal;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.Setting;
import io.coordkit.config.internal.StoreSetting;
import io.coordkit.internal.classpath.ServiceFiles;
import io.coordkit.internal.classpath.VersionConflict;
import io.coordkit.internal.logging.LogText;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/** Opens connections to Redis by URI, through a client library that is on the class path. */
public final class RedisClients {
    /** The library that is used if several are on the class path, and the setting {@code client} names none. */
    private static final String FIRST = "redisson";

    private static final String MISSING = "No client library for Redis is on the class path. Add the dependency"
            + " io.coordkit:redis-lettuce for Lettuce, or io.coordkit:redis-redisson for Redisson";

    private RedisClients() {}

    /**
     * Connects to Redis.
     *
     * @throws ConfigurationException if the client library is missing, or does not work with the other libraries
     * @throws BackendUnreachableException if Redis does not answer, or rejects the login. The message is the reason in
     *     one short line, without the address
     */
    public static RedisConnection open(RedisAddress address, ConnectionOptions options) {
        try {
            return VersionConflict.explaining(
                    () -> provider(StoreSetting.CLIENT.name(), options.client()).open(address, options));
        } catch (BackendUnreachableException e) {
            throw explained(address, e);
        }
    }

    /**
     * Returns a connection through a client of the caller, which stays open when the connection is closed. Empty if no
     * module on the class path knows the type of the client.
     */
    public static Optional<RedisConnection> using(Object client) {
        return providers().flatMap(provider -> provider.using(client).stream()).findFirst();
    }

    private static Stream<RedisClientProvider> providers() {
        return ServiceLoader.load(RedisClientProvider.class, RedisClientProvider.class.getClassLoader()).stream()
                .map(ServiceLoader.Provider::get);
    }

    /** Returns the setting {@code client}, and rejects a library that is not on the class path. */
    public static Optional<String> chosen(Settings settings, String keyStart) {
        Setting<String> client = StoreSetting.CLIENT.after(keyStart);
        return client.find(settings)
                .map(name -> provider(client.key(settings), Optional.of(name)).name());
    }

    private static RedisClientProvider provider(String key, Optional<String> wanted) {
        List<RedisClientProvider> available = providers()
                .filter(RedisClientProvider::isAvailable)
                .sorted(Comparator.comparing(provider -> !provider.name().equals(FIRST)))
                .toList();
        if (available.isEmpty()) {
            throw ServiceFiles.notFound(RedisClientProvider.class, MISSING);
        }
        if (wanted.isEmpty()) {
            return available.get(0);
        }
        String name = wanted.get().toLowerCase(Locale.ROOT);
        return available.stream()
                .filter(provider -> provider.name().equals(name))
                .findFirst()
                .orElseThrow(() -> ServiceFiles.notFound(
                        RedisClientProvider.class,
                        key + " must be one of the Redis client libraries on the class path, "
                                + available.stream()
                                        .map(RedisClientProvider::name)
                                        .toList() + ", was '" + LogText.excerpt(wanted.get()) + "'"));
    }

    /**
     * Explains a rejected password if the URI has the form {@code redis://word@host}. As with redis-cli, the word is
     * then the password, but the author may have meant a user.
     */
    private static BackendUnreachableException explained(RedisAddress address, BackendUnreachableException failure) {
        String reason = RedisFailure.reason(failure);
        boolean refused = reason.startsWith("WRONGPASS") || reason.contains("AUTH <password>");
        return refused && address.password() != null && address.login().user().isEmpty()
                ? new BackendUnreachableException(
                        reason + ". The URI has a password but no user. To log in as a user, write user:password@host",
                        failure.getCause())
                : failure;
    }
}
