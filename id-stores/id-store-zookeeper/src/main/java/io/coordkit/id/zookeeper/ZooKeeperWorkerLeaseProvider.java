package io.coordkit.id.zookeeper;

import io.coordkit.config.Settings;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerLeases;
import io.coordkit.id.spi.WorkerLeaseProvider;
import io.coordkit.internal.assembly.PartContext;
import java.util.Optional;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;

/**
 * Lets ID generators lease their worker IDs from ZooKeeper. A worker ID is a part of each snowflake ID, and
 * distinguishes the generators that run at the same time. This provider handles URIs that begin with {@code zk://},
 * {@code zks://} or {@code zookeeper://}.
 *
 * <p>It reads the settings {@code worker-user}, {@code worker-password}, {@code worker-password-file},
 * {@code worker-ca}, {@code worker-keystore}, {@code worker-keystore-password} and {@code worker-key-prefix}. Locks on
 * ZooKeeper have the same settings, but their names lack the prefix {@code worker-}. For example, {@code worker-user}
 * means here what {@code user} means for locks.
 */
class ZooKeeperWorkerLeaseProvider extends PartContext.Aware implements WorkerLeaseProvider {

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends ZooKeeperWorkerLeaseProvider {}

    @Override
    public Set<String> schemes() {
        return Set.of("zk", "zks", "zookeeper");
    }

    @Override
    public WorkerLeaseSource open(String uri, Settings settings) {
        return ZooKeeperIds.workers(uri, settings, context().isReadOnly());
    }

    @Override
    public Optional<WorkerLeaseSource> using(Object client, Settings settings) {
        return client instanceof CuratorFramework curator
                ? Optional.of(WorkerLeases.on(ZooKeeperWorkers.over(curator, settings)))
                : Optional.empty();
    }
}
