package io.coordkit.lock.zookeeper;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.config.internal.LockSetting;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.LockBackendProvider;
import io.coordkit.zookeeper.internal.ZooKeeperAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;

/**
 * Connects lock clients to ZooKeeper. This provider handles URIs that begin with {@code zk} or {@code zks}.
 * {@link ZooKeeperLocks} describes the settings. The session timeout is the value of {@code ttl}, a setting of all lock
 * clients.
 */
class ZooKeeperLockProvider extends PartContext.Aware implements LockBackendProvider {

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends ZooKeeperLockProvider {}

    @Override
    public Set<String> schemes() {
        return Set.of("zk", "zks");
    }

    @Override
    public LockBackend open(URI uri, Settings settings) {
        return ZooKeeperLockBackend.open(
                ZooKeeperAddress.of(uri), ttl(settings), settings, context().isReadOnly());
    }

    @Override
    public Optional<LockBackend> using(Object client, Settings settings) {
        return client instanceof CuratorFramework curator
                ? Optional.of(ZooKeeperLockBackend.over(curator, ttl(settings), KeyPrefix.of(settings, ""), () -> {}))
                : Optional.empty();
    }

    private static Duration ttl(Settings settings) {
        return LockSetting.TTL.get(settings);
    }
}
