package io.coordkit.lock.zookeeper;

import static io.coordkit.lock.zookeeper.ZooKeeperCalls.requireOk;

import io.coordkit.lock.spi.ReadWriteBackend.Access;
import io.coordkit.lock.zookeeper.QueueNode.Node;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.data.Stat;

/**
 * The entry of a lock request in the queue of a read-write lock. A writer waits for the entry just ahead of it. A
 * reader waits for the nearest writer ahead of it.
 *
 * <p>A request that has the lock also needs a grant, the number for its fencing token. The grant is the ID of the
 * transaction that last wrote the queue's own node. A writer writes its name into this node and so gets a new grant.
 * Readers write nothing, so all readers between two writers have the same grant.
 *
 * <p>ZooKeeper deletes the queue's node some time after the queue became empty. If the node is created again, its
 * transaction ID is higher than all earlier ones, so grants still rise.
 */
final class ReadWriteEntry extends QueueEntry {
    private final Access access;
    private volatile boolean written;

    ReadWriteEntry(ZooKeeperLockBackend backend, QueueNode node, Access access, Duration ttl, Runnable wake) {
        super(backend, node, ttl, wake);
        this.access = access;
    }

    @Override
    Optional<String> predecessor(String own, List<String> queue) {
        List<String> inTheWay = access == Access.WRITE
                ? queue
                : queue.stream().filter(ZooKeeperPaths::isWriter).toList();
        return ZooKeeperPaths.predecessor(own, inTheWay);
    }

    /** Does nothing, because the name of a node with a lease cannot tell a writer from a reader. */
    @Override
    CompletableFuture<?> outliveSession() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    CompletableFuture<Long> grant(Node own) {
        if (access == Access.WRITE && !written) {
            return write(own);
        }
        return backend.calls().read(node.queue()).thenCompose(event -> {
            byte[] data = requireOk(event, node.queue()).getData();
            String lastWriter = data == null ? "" : new String(data, StandardCharsets.UTF_8);
            if (ZooKeeperPaths.isBehind(lastWriter, own.name())) {
                throw new IllegalStateException("its node " + node.path(own.name()) + " was deleted by another client");
            }
            return access == Access.READ || lastWriter.equals(own.name())
                    ? CompletableFuture.completedFuture(event.getStat().getMzxid())
                    : write(own);
        });
    }

    /**
     * Writes the queue's node to get a new grant. Fails if the entry is withdrawn or was released by force, because
     * others may then already have the lock. The write would give this entry a higher grant than theirs.
     */
    private CompletableFuture<Long> write(Node own) {
        CompletableFuture<Void> settled = new CompletableFuture<>();
        if (!mayWrite(settled)) {
            return CompletableFuture.failedFuture(new IllegalStateException("this lock request was abandoned"));
        }
        written = true; // set before the answer, which may be lost; later calls first read whether the write succeeded
        return backend.calls()
                .writeIfExists(node.path(own.name()), node.queue(), own.name().getBytes(StandardCharsets.UTF_8))
                .whenComplete((stat, failure) -> settled.complete(null))
                .thenApply(Stat::getMzxid);
    }
}
