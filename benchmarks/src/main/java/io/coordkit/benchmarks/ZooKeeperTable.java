package io.coordkit.benchmarks;

import io.coordkit.lock.LockClient;
import io.coordkit.lock.zookeeper.ZooKeeperLocks;
import io.coordkit.testkit.server.ZooKeeperServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.CreateMode;

/**
 * Compares Coordkit's locks on ZooKeeper with Curator's {@code InterProcessMutex}. Every client has a connection of its
 * own.
 */
final class ZooKeeperTable implements AutoCloseable {
    private static final int SESSION_MILLIS = 30_000;

    private final ZooKeeperServer server = ZooKeeperServer.start();
    private final List<Runnable> open = new ArrayList<>();

    private ZooKeeperTable() {}

    /** Runs all comparisons, which takes about a minute. */
    static RateTable measure() throws Exception {
        try (ZooKeeperTable zooKeeper = new ZooKeeperTable()) {
            return zooKeeper.pairs().measure();
        }
    }

    /** Runs the comparisons with ten times as many threads and clients. */
    static RateTable measureGrowth() throws Exception {
        try (ZooKeeperTable zooKeeper = new ZooKeeperTable()) {
            return zooKeeper.pairs().measureGrowth();
        }
    }

    private PairTable pairs() {
        return new PairTable("ZooKeeper", this::coordkit, "Curator", this::interProcessMutex, writes());
    }

    private Pair coordkit() {
        LockClient locks = ZooKeeperLocks.connect("zk://" + server.address());
        open.add(locks::close);
        return Pair.of(locks);
    }

    private CuratorFramework curator() {
        CuratorFramework curator = CuratorFrameworkFactory.builder()
                .connectString(server.address())
                .sessionTimeoutMs(SESSION_MILLIS)
                .retryPolicy(new RetryOneTime(100))
                .build();
        curator.start();
        open.add(curator::close);
        return curator;
    }

    private Pair interProcessMutex() {
        CuratorFramework curator = curator();
        Map<String, InterProcessMutex> mutexes = new ConcurrentHashMap<>();
        return (name, held) -> {
            InterProcessMutex mutex =
                    mutexes.computeIfAbsent(name, key -> new InterProcessMutex(curator, "/curator/" + key));
            mutex.acquire();
            held.run();
            mutex.release();
        };
    }

    private Pair writes() {
        CuratorFramework curator = curator();
        return (name, held) -> curator.delete()
                .forPath(curator.create()
                        .withMode(CreateMode.EPHEMERAL_SEQUENTIAL)
                        .forPath("/written:" + name));
    }

    @Override
    public void close() {
        open.forEach(Runnable::run);
        server.close();
    }
}
