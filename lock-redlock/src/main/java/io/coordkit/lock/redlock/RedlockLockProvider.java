package io.coordkit.lock.redlock;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.TlsSettings;
import io.coordkit.internal.KeyPrefix;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.LockBackendProvider;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.internal.ServerUris;
import java.net.URI;
import java.util.List;
import java.util.Set;

/**
 * Opens locks for URIs that begin with {@code redlock} or {@code redlocks}. {@link RedlockLocks} describes the URIs and
 * the settings.
 */
public final class RedlockLockProvider implements LockBackendProvider {

    /** Called by {@link java.util.ServiceLoader}. */
    public RedlockLockProvider() {}

    @Override
    public Set<String> schemes() {
        return Set.of("redlock", "redlocks");
    }

    @Override
    public LockBackend open(URI uri, Settings settings) {
        List<RedisAddress> nodes = RedlockUri.parse(uri).stream()
                .map(node -> node.withLogin(settings, ""))
                .toList();
        RedlockOptions options;
        try {
            options = new RedlockOptions(
                    settings.duration("max-ttl").orElse(RedlockOptions.DEFAULTS.maxTtl()),
                    settings.duration("node-timeout").orElse(RedlockOptions.DEFAULTS.nodeTimeout()));
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException("Redlock " + e.getMessage(), e);
        }
        TlsSettings tls = TlsSettings.of(settings);
        if (!ServerUris.scheme(uri).equals("redlocks")) {
            tls.refuseWithoutTls(
                    "Redlock at " + uri.getRawAuthority().replaceFirst(".*@", ""),
                    "make the URI begin with redlocks instead of redlock");
        }
        options.requireTtl(settings.duration("ttl").orElse(LockOptions.DEFAULTS.ttl()));
        return RedlockConnection.open(
                nodes,
                options,
                tls,
                KeyPrefix.of(settings, ""),
                settings.text("client"),
                !settings.context().isReadOnly());
    }
}
