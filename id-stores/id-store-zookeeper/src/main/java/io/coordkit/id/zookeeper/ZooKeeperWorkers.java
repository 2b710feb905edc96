package io.coordkit.id.zookeeper;

import io.coordkit.BackendUnreachableException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.id.WorkerGuarantee;
import io.coordkit.id.WorkerGuarantees;
import io.coordkit.id.internal.WorkerReader;
import io.coordkit.id.spi.WorkerRecord;
import io.coordkit.id.spi.WorkerRecords;
import io.coordkit.zookeeper.internal.ZooKeeperAddress;
import io.coordkit.zookeeper.internal.ZooKeeperChecks;
import io.coordkit.zookeeper.internal.ZooKeeperConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Stores the records of worker IDs in ZooKeeper, one node for each. A second, ephemeral node for each worker ID shows
 * that the owner is alive, because ZooKeeper deletes this node when the owner's session ends. ZooKeeper reports the
 * leader's clock only as the time of a write, so every read begins with a write. Thread-safe.
 */
final class ZooKeeperWorkers implements WorkerRecords, WorkerReader {
    private static final String KEY_START = "worker-";
    private static final byte[] NO_DATA = new byte[0]; // Curator's default is the client's address
    private static final WorkerGuarantees GUARANTEES = guaranteed();

    private final CuratorFramework curator;
    private final KeyPrefix prefix;
    private final Runnable onClose;
    private final AtomicBoolean closed = new AtomicBoolean();

    private ZooKeeperWorkers(CuratorFramework curator, KeyPrefix prefix, Runnable onClose) {
        this.curator = curator;
        this.prefix = prefix;
        this.onClose = onClose;
    }

    /** Creates an instance that uses the application's client, after ZooKeeper has answered. */
    static ZooKeeperWorkers over(CuratorFramework curator, Settings settings) {
        KeyPrefix prefix = KeyPrefix.of(settings, KEY_START);
        ZooKeeperChecks.requireConnected(curator);
        return new ZooKeeperWorkers(curator, prefix, () -> {});
    }

    /** Creates an instance with a connection of its own, after ZooKeeper has answered. */
    static ZooKeeperWorkers open(String uri, Duration session, Settings settings, boolean isInspected) {
        KeyPrefix prefix = KeyPrefix.of(settings, KEY_START);
        return ZooKeeperConnection.open(
                ZooKeeperAddress.parseLiterally(uri), session, settings, KEY_START, isInspected, own -> {
                    ZooKeeperChecks.requireConnected(own.curator());
                    if (own.hasAccount()) {
                        ZooKeeperChecks.requireAccess(own.curator(), prefix.path(WorkerPaths.TOP));
                    }
                    return new ZooKeeperWorkers(own.curator(), prefix, own::closeWithinLimit);
                });
    }

    private static WorkerGuarantees guaranteed() {
        String kept = "as long as the ensemble keeps its data";
        return new WorkerGuarantees(
                "zookeeper",
                Map.of(
                        WorkerGuarantee.EXCLUSIVE, kept,
                        WorkerGuarantee.ZOMBIE_SAFE, kept,
                        WorkerGuarantee.RESTART_SAFE, kept,
                        WorkerGuarantee.STORE_CLOCK, "the leader's clock, which may differ after an election"));
    }

    @Override
    public WorkerGuarantees guarantees() {
        return GUARANTEES;
    }

    @Override
    public Records readAll(String tag, Duration window) {
        WorkerPaths paths = new WorkerPaths(prefix, tag);
        return call("read", () -> {
            Instant now = touch(paths);
            return new Records(now, entries(paths, now));
        });
    }

    /** Only a write tells ZooKeeper's time. So this uses the clock of this process. */
    @Override
    public List<Entry> entries(String tag, Duration window) {
        return call("read", () -> {
            try {
                return entries(
                        new WorkerPaths(prefix, tag), InstantSource.system().instant());
            } catch (KeeperException.NoNodeException neverLeased) {
                return List.of();
            }
        });
    }

    private List<Entry> entries(WorkerPaths paths, Instant now) throws Exception {
        Map<Integer, WorkerRecord> records = new TreeMap<>();
        for (String number : curator.getChildren().forPath(paths.records())) {
            int worker = Integer.parseInt(number);
            stored(paths, worker).ifPresent(stored -> records.put(worker, stored.record));
        }
        // The owners are read after the records. So if another generator takes a worker ID between the two reads, the
        // worker ID counts as taken. In the opposite order, its new record would be read without its owner, and this
        // generator could take the worker ID too.
        Set<String> owned = Set.copyOf(curator.getChildren().forPath(paths.owners()));
        return records.entrySet().stream()
                .map(each -> entry(
                        each.getKey(),
                        each.getValue(),
                        owned.contains(each.getKey().toString()),
                        now))
                .toList();
    }

    @Override
    public Records read(String tag, int worker, Duration window) {
        WorkerPaths paths = new WorkerPaths(prefix, tag);
        return call("read", () -> {
            Instant now = touch(paths);
            boolean owned = curator.checkExists().forPath(paths.owner(worker)) != null;
            return new Records(
                    now,
                    stored(paths, worker).stream()
                            .map(stored -> entry(worker, stored.record, owned, now))
                            .toList());
        });
    }

    private static Entry entry(int worker, WorkerRecord record, boolean owned, Instant now) {
        boolean taken = owned && !now.isAfter(record.reservedUntil());
        return new Entry(worker, record, taken, record.reservedUntil());
    }

    @Override
    public boolean replace(
            String tag,
            int worker,
            @Nullable WorkerRecord expected,
            WorkerRecord next,
            Instant readAt,
            Duration window) {
        WorkerPaths paths = new WorkerPaths(prefix, tag);
        return call("write", () -> {
            Optional<Stored> found = stored(paths, worker);
            if (!found.map(Stored::record).equals(Optional.ofNullable(expected))) {
                return false;
            }
            byte[] data = WorkerPaths.data(next);
            List<CuratorOp> together = new ArrayList<>();
            together.add(
                    found.isPresent()
                            ? curator.transactionOp()
                                    .setData()
                                    .withVersion(found.get().version)
                                    .forPath(paths.record(worker), data)
                            : curator.transactionOp().create().forPath(paths.record(worker), data));
            together.addAll(ownership(paths.owner(worker), expected, next));
            try {
                curator.transaction().forOperations(together);
                return true;
            } catch (KeeperException.BadVersionException
                    | KeeperException.NodeExistsException
                    | KeeperException.NoNodeException changed) {
                return false;
            }
        });
    }

    /**
     * Returns the operations that make the ephemeral node of a worker ID belong to this session. If the new record
     * has no owner, they delete the node.
     */
    private List<CuratorOp> ownership(String path, @Nullable WorkerRecord expected, WorkerRecord next)
            throws Exception {
        Stat node = curator.checkExists().forPath(path);
        boolean released = next.owner().equals(WorkerRecord.NOBODY);
        boolean renewal = expected == null || expected.owner().equals(next.owner());
        long session = curator.getZookeeperClient().getZooKeeper().getSessionId();
        if (node != null && !released && renewal && node.getEphemeralOwner() == session) {
            return List.of();
        }
        List<CuratorOp> operations = new ArrayList<>();
        if (node != null) {
            operations.add(curator.transactionOp().delete().forPath(path));
        }
        if (!released) {
            operations.add(curator.transactionOp()
                    .create()
                    .withMode(CreateMode.EPHEMERAL)
                    .forPath(path, next.owner().getBytes(StandardCharsets.UTF_8)));
        }
        return operations;
    }

    /** A record and the version of its node. */
    private record Stored(WorkerRecord record, int version) {}

    private Optional<Stored> stored(WorkerPaths paths, int worker) throws Exception {
        try {
            Stat stat = new Stat();
            byte[] data = curator.getData().storingStatIn(stat).forPath(paths.record(worker));
            return Optional.of(new Stored(WorkerPaths.record(data), stat.getVersion()));
        } catch (KeeperException.NoNodeException none) {
            return Optional.empty();
        }
    }

    /**
     * Writes a node to get the time of the leader's clock. After this call, reads on this connection see all earlier
     * writes.
     */
    private Instant touch(WorkerPaths paths) throws Exception {
        try {
            return Instant.ofEpochMilli(
                    curator.setData().forPath(paths.clock(), NO_DATA).getMtime());
        } catch (KeeperException.NoNodeException first) {
            // The clock comes last, because other clients take it as the sign that all three exist.
            for (String path : List.of(paths.records(), paths.owners(), paths.clock())) {
                try {
                    curator.create().creatingParentsIfNeeded().forPath(path, NO_DATA);
                } catch (KeeperException.NodeExistsException faster) {
                    // Another client has created the node.
                }
            }
            return Instant.ofEpochMilli(
                    curator.setData().forPath(paths.clock(), NO_DATA).getMtime());
        }
    }

    private interface Operation<T> {
        T run() throws Exception;
    }

    private static <T> T call(String what, Operation<T> operation) {
        try {
            return operation.run();
        } catch (KeeperException.NoAuthException e) {
            throw new BackendUnreachableException(
                    "ZooKeeper refused a " + what + " of " + e.getPath()
                            + ". Either the password is wrong, or the nodes there belong to another user",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BackendUnreachableException("interrupted during a " + what + " at ZooKeeper", e);
        } catch (Exception e) { // Curator's methods declare Exception
            throw new BackendUnreachableException("ZooKeeper did not answer a " + what + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            onClose.run();
        }
    }
}
