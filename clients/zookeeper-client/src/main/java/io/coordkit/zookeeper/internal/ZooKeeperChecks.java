package io.coordkit.zookeeper.internal;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.internal.logging.LogText;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.imps.CuratorFrameworkState;
import org.apache.zookeeper.KeeperException;

/** Checks a Curator client at the start. The client may be the application's. */
public final class ZooKeeperChecks {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    private ZooKeeperChecks() {}

    /** Rejects a client that is not started, or that has no connection within 10 s. */
    public static void requireConnected(CuratorFramework curator) {
        if (curator.getState() != CuratorFrameworkState.STARTED) {
            throw new ConfigurationException(
                    "The CuratorFramework must be started and not closed, but its state is " + curator.getState());
        }
        try {
            if (!curator.blockUntilConnected((int) CONNECT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new BackendUnreachableException(
                        name(curator) + " did not answer within " + LogText.duration(CONNECT_TIMEOUT), null);
            }
        } catch (InterruptedException e) {
            throw interrupted(curator, e);
        }
    }

    /**
     * Rejects a user who may not read a node, if the node exists. This is the only way to notice a wrong password,
     * because ZooKeeper accepts every password at the login.
     */
    public static void requireAccess(CuratorFramework curator, String path) {
        try {
            curator.getData().forPath(path);
        } catch (KeeperException.NoNodeException _) {
            // The first use creates the node.
        } catch (KeeperException.NoAuthException e) {
            throw new ConfigurationException(
                    name(curator) + " does not let this user read " + path
                            + ". Either the password is wrong, or the nodes there belong to another user",
                    e);
        } catch (InterruptedException e) {
            throw interrupted(curator, e);
        } catch (Exception e) { // Curator declares Exception
            throw new BackendUnreachableException(name(curator) + " did not answer: " + e.getMessage(), e);
        }
    }

    private static BackendUnreachableException interrupted(CuratorFramework curator, InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new BackendUnreachableException("Interrupted while connecting to " + name(curator), cause);
    }

    private static String name(CuratorFramework curator) {
        return "ZooKeeper at " + curator.getZookeeperClient().getCurrentConnectionString();
    }
}
