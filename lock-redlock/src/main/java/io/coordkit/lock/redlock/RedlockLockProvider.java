package io.coordkit.lock.redlock;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.config.internal.LockSetting;
import io.coordkit.config.internal.StoreSetting;
import io.coordkit.config.internal.TlsKeys;
import io.coordkit.config.internal.TlsSettings;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.LockBackendProvider;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.internal.RedisClients;
import io.coordkit.redis.internal.ServerUris;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Connects lock clients to several independent Redis servers (Redlock). This provider handles URIs that begin with
 * {@code redlock} or {@code redlocks}. {@link RedlockLocks} describes the URIs and the settings.
 */
class RedlockLockProvider extends PartContext.Aware implements LockBackendProvider {

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends RedlockLockProvider {}

    @Override
    public Set<String> schemes() {
        return Set.of("redlock", "redlocks");
    }

    @Override
    public LockBackend open(URI uri, Settings settings) {
        List<RedisAddress> nodes = RedlockUri.parse(uri).stream()
                .map(node -> node.withLogin(settings, ""))
                .toList();
        Duration maxTtl = StoreSetting.MAX_TTL.get(settings);
        RedlockOptions options =
                new RedlockOptions(maxTtl, RedlockOptions.nodeTimeouts(maxTtl).get(settings));
        TlsSettings tls = TlsSettings.of(settings);
        if (!ServerUris.scheme(uri).equals("redlocks")) {
            TlsKeys.refuse(
                    settings,
                    "",
                    "Redlock at " + uri.getRawAuthority().replaceFirst(".*@", ""),
                    "make the URI begin with redlocks instead of redlock");
        }
        options.requireTtl(LockSetting.TTL.key(settings), LockSetting.TTL.get(settings));
        return RedlockConnection.open(
                nodes,
                options,
                tls,
                KeyPrefix.of(settings, ""),
                RedisClients.chosen(settings, ""),
                !context().isReadOnly());
    }
}
