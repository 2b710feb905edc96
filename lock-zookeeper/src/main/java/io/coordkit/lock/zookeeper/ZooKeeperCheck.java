package io.coordkit.lock.zookeeper;

import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.zookeeper.internal.SessionTimeouts;
import io.coordkit.zookeeper.internal.ZooKeeperChecks;
import java.time.Duration;
import org.apache.curator.framework.CuratorFramework;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks whether a Curator client and its ZooKeeper ensemble are suitable for locks with a given TTL. */
final class ZooKeeperCheck {
    private static final Logger log = LoggerFactory.getLogger(ZooKeeperCheck.class);

    private ZooKeeperCheck() {}

    /**
     * Rejects a client that is not started or not connected. Also rejects a session timeout that is too short for the
     * TTL. Logs a warning if the session timeout is more than twice the TTL, because the locks of a dead process stay
     * blocked until its session ends.
     */
    static void require(CuratorFramework curator, Duration ttl, KeyPrefix prefix) {
        requireAccess(curator, prefix);
        SessionTimeouts.require(new ZooKeeperSession(curator).timeout(), ttl, log::warn);
    }

    /** Rejects a client that is not connected, or may not read the nodes of the locks. */
    static void requireAccess(CuratorFramework curator, KeyPrefix prefix) {
        ZooKeeperChecks.requireConnected(curator);
        ZooKeeperChecks.requireAccess(curator, prefix.path(ZooKeeperPaths.TOP));
    }
}
