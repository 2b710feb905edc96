package io.coordkit.id.zookeeper;

import io.coordkit.config.Settings;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerLeases;
import java.time.Duration;
import org.apache.curator.framework.CuratorFramework;

/**
 * Uses ZooKeeper as the store from which ID generators lease their worker IDs, through the client library Curator.
 * ZooKeeper must be version 3.8 or later.
 *
 * <p><b>Promised:</b> a worker ID has one owner at a time, even if the ensemble loses a minority of its servers. A
 * worker ID is free when its owner's session has ended, or when the time that the owner has reserved is over by the
 * leader's clock. Generators that were paused or restarted never repeat an ID.
 *
 * <p><b>Not promised:</b> one clock for all IDs. Times come from the clock of ZooKeeper's leader, and the clock of the
 * next leader may differ. Then generators may have to wait, or the times in IDs may jump, but IDs do not repeat. If the
 * ensemble loses its data, IDs are unique only if the servers' clocks differ by less than a window. The window is a
 * setting of the generators, 10 s by default.
 *
 * <p>Thread-safe.
 *
 * <p><b>Node layout,</b> version 1, below {@code /coordkit/ids-v1/TAG}: {@code w/NUMBER} holds
 * {@code OWNER RESERVED_UNTIL}, the record of a worker ID. The ephemeral node {@code l/NUMBER} holds only the owner
 * and exists as long as the owner's session. The node {@code clock} is written to read the leader's clock. Tags are
 * escaped in the same way as the names of locks.
 */
public final class ZooKeeperIds {
    private static final Duration SESSION = Duration.ofSeconds(10);

    private ZooKeeperIds() {}

    /**
     * Leases worker IDs through an existing Curator client, which must be started. The caller closes the client.
     *
     * @throws io.coordkit.BackendUnreachableException if ZooKeeper does not answer
     */
    public static WorkerLeaseSource workers(CuratorFramework curator) {
        return WorkerLeases.on(ZooKeeperWorkers.over(curator, Settings.NONE));
    }

    /**
     * Leases worker IDs through a new connection with a session timeout of 10 s. The connection is closed with the
     * returned source.
     *
     * @param uri {@code zk://[user:password@]host[:port][,host[:port]...][/chroot]}, or {@code zks://} for TLS. The
     *     chroot is created if it is missing. With a user, only that user can access the nodes
     * @throws io.coordkit.ConfigurationException if the URI is malformed, or the user may not access the existing
     *     nodes
     * @throws io.coordkit.BackendUnreachableException if ZooKeeper does not answer
     */
    public static WorkerLeaseSource workers(String uri) {
        return workers(uri, Settings.NONE, false);
    }

    static WorkerLeaseSource workers(String uri, Settings settings, boolean isInspected) {
        return WorkerLeases.on(ZooKeeperWorkers.open(uri, SESSION, settings, isInspected));
    }
}
