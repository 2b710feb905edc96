package io.coordkit.lock.zookeeper;

import io.coordkit.testkit.TooLate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.KeeperException;

/** Reads and deletes the nodes of locks directly. */
final class Nodes {
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private Nodes() {}

    /** A started and connected client. It is connected at once, so that a base line includes its session. */
    static CuratorFramework curator(String servers, Duration session) {
        CuratorFramework curator = CuratorFrameworkFactory.builder()
                .connectString(servers)
                .sessionTimeoutMs((int) session.toMillis())
                .connectionTimeoutMs(5_000)
                .ensembleTracker(false)
                .retryPolicy(new RetryNTimes(20, 200))
                .build();
        curator.start();
        try {
            if (!curator.blockUntilConnected((int) MAX_WAIT.toSeconds(), TimeUnit.SECONDS)) {
                curator.close();
                throw new TooLate("There is no session on " + servers, null);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return curator;
    }

    /** The queue of that mutex in order; empty if there is none. */
    static List<String> queue(CuratorFramework curator, String name) {
        return children(curator, ZooKeeperPaths.queue(name)).stream()
                .sorted((one, other) -> one.substring(one.indexOf('_')).compareTo(other.substring(other.indexOf('_'))))
                .toList();
    }

    static List<String> children(CuratorFramework curator, String path) {
        try {
            curator.sync().forPath(path); // this client's server may lag behind the others
            return curator.getChildren().forPath(path);
        } catch (KeeperException.NoNodeException none) {
            return List.of();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Deletes the first entry of the mutex with that name, and all entries of the read-write lock. */
    static void deleteHolder(CuratorFramework curator, String name) {
        String shared = ZooKeeperPaths.sharedQueue(name);
        Stream.concat(
                        queue(curator, name).stream().limit(1).map(holder -> ZooKeeperPaths.queue(name) + "/" + holder),
                        children(curator, shared).stream().map(entry -> shared + "/" + entry))
                .forEach(path -> delete(curator, path));
    }

    private static void delete(CuratorFramework curator, String path) {
        try {
            curator.delete().forPath(path);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
