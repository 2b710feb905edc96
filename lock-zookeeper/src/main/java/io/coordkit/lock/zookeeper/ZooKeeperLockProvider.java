package io.coordkit.lock.zookeeper;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.config.internal.LockSetting;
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
public final class ZooKeeperLockProvider implements LockBackendProvider {

    /** Called by {@link java.util.ServiceLoader}. */
    public ZooKeeperLockProvider() {}

    @Override
    public Set<String> schemes() {
        return Set.of("zk", "zks");
    }

    @Override
    public LockBackend open(URI uri, Settings settings) {
        return ZooKeeperLockBackend.open(ZooKeeperAddress.of(uri), ttl(settings), settings);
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
