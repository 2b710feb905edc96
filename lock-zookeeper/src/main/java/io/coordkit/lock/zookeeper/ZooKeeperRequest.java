package io.coordkit.lock.zookeeper;

import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.lock.zookeeper.QueueNode.Node;
import io.coordkit.lock.zookeeper.ZooKeeperCalls.LeaderSync;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A request for a lock on ZooKeeper. The request has one entry in the lock's queue. If the session of that entry has
 * ended, the request creates a new entry.
 */
final class ZooKeeperRequest implements Candidacy {
    private final ZooKeeperLockBackend backend;
    private final Duration ttl;
    private final Rivals rivals;
    private final Supplier<QueueEntry> newEntry;
    private volatile @Nullable QueueEntry entry;
    private volatile @Nullable LeasedNode lease;

    /** The entries that a new request must wait for: those of a queue, or for a reader only the writers among them. */
    record Rivals(String queue, boolean onlyWriters) {
        boolean areAmong(List<String> nodes) {
            return nodes.stream()
                    .anyMatch(node -> ZooKeeperPaths.isEntry(node) && (!onlyWriters || ZooKeeperPaths.isWriter(node)));
        }
    }

    ZooKeeperRequest(ZooKeeperLockBackend backend, Duration ttl, Rivals rivals, Supplier<QueueEntry> newEntry) {
        this.backend = backend;
        this.ttl = ttl;
        this.rivals = rivals;
        this.newEntry = newEntry;
    }

    @Override
    public CompletionStage<Answer> request() {
        LeasedNode leased = lease;
        QueueEntry current = entry;
        if (leased == null || current == null) {
            return backend.withTimeout(usable(current).request());
        }
        // The timeout comes first, so that a late answer changes nothing.
        return backend.withTimeout(leased.read()).thenCompose(state -> requestAgain(current, state));
    }

    @Override
    public CompletionStage<Answer> requestOnce() {
        return entry == null
                ? backend.tries().requestOnce(rivals, !rivals.onlyWriters(), this::isTaken, this::request)
                : request();
    }

    private CompletionStage<Boolean> isTaken() {
        return backend.withTimeout(backend.calls().listCurrentOrEmpty(rivals.queue()))
                .thenApply(rivals::areAmong);
    }

    /** Repeats the request after a call of {@link #keepFor}, which may or may not have taken effect. */
    private CompletionStage<Answer> requestAgain(QueueEntry current, LeasedNode.State state) {
        if (state instanceof LeasedNode.Held held) {
            Optional<Duration> left = held.left();
            if (left.isPresent()) {
                return CompletableFuture.completedFuture(new Answer.Granted(
                        LeaseNames.grant(held.name(), held.stat()), Collections.min(List.of(left.get(), ttl))));
            }
            if (!current.isOver()) {
                return backend.withTimeout(current.request());
            }
        }
        return abandon().thenCompose(deleted -> {
            lease = null; // not before, because the next abandon must also wait for this deletion
            return request();
        });
    }

    /** Only the node of a request of this client can be one that is being released. */
    @Override
    public boolean isBehindOthers() {
        QueueEntry current = entry;
        return current != null && current.isBehindOthers();
    }

    /** Returns this entry, or a new one if this one is over or null. */
    private QueueEntry usable(@Nullable QueueEntry current) {
        if (current != null && !current.isOver()) {
            return current;
        }
        if (current != null) {
            var _ = current.withdraw();
        }
        QueueEntry next = newEntry.get();
        entry = next;
        return next;
    }

    CompletableFuture<Renewal> renew(LeaderSync leader) {
        QueueEntry current = entry;
        return current == null
                ? CompletableFuture.failedFuture(new IllegalStateException("the lock was never requested"))
                : current.renew(leader);
    }

    @Override
    public CompletionStage<Renewal> keepFor(Duration time) {
        QueueEntry current = entry;
        Node held = current == null ? null : current.node.known();
        if (current == null || held == null) {
            return CompletableFuture.failedStage(new IllegalStateException("the lock was never requested"));
        }
        LeasedNode leased = lease;
        if (leased == null) {
            leased = new LeasedNode(backend.calls(), current.node.queue(), held.name());
            lease = leased;
        }
        return backend.withTimeout(leased.keepFor(time)).thenApply(renewal -> {
            if (renewal instanceof Renewal.Extended) {
                var _ = current.withdraw(); // its node is replaced
            }
            return renewal;
        });
    }

    @Override
    public CompletionStage<Optional<String>> poll() {
        LeasedNode leased = lease;
        return leased == null
                ? CompletableFuture.failedStage(new IllegalStateException("the lock has no lease"))
                : backend.withTimeout(leased.poll());
    }

    @Override
    public CompletionStage<Void> abandon() {
        QueueEntry current = entry;
        LeasedNode leased = lease;
        CompletableFuture<Void> withdrawn =
                current == null ? CompletableFuture.completedFuture(null) : current.withdraw();
        return backend.withTimeout(
                leased == null
                        ? withdrawn
                        : CompletableFuture.allOf(withdrawn, backend.removals().untilDone(leased::delete)));
    }
}
