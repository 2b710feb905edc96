package io.coordkit.id.zookeeper;

import io.coordkit.config.Settings;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.spi.WorkerLeaseProvider;
import java.util.Optional;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;

/**
 * Opens stores of worker numbers for URIs that begin with {@code zk://} or {@code zookeeper://}. There are no settings
 * other than the URI.
 */
public final class ZooKeeperWorkerLeaseProvider implements WorkerLeaseProvider {

    /** Called by {@link java.util.ServiceLoader}. */
    public ZooKeeperWorkerLeaseProvider() {}

    @Override
    public Set<String> schemes() {
        return Set.of("zk", "zookeeper");
    }

    @Override
    public WorkerLeaseSource open(String uri, Settings settings) {
        return ZooKeeperIds.workers(uri);
    }

    @Override
    public Optional<WorkerLeaseSource> using(Object client, Settings settings) {
        return client instanceof CuratorFramework curator
                ? Optional.of(ZooKeeperIds.workers(curator))
                : Optional.empty();
    }
}
