package io.coordkit.lock.zookeeper;

import static io.coordkit.lock.zookeeper.ZooKeeperCalls.code;
import static io.coordkit.lock.zookeeper.ZooKeeperCalls.requireOk;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.coordkit.lock.spi.Renewal;
import io.coordkit.lock.zookeeper.HolderNode.Found;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.Stat;

/**
 * The node of a lock with a lease. It replaces the ephemeral node of the request that got the lock, at the same position
 * in the queue. It is persistent, so the lock does not depend on the client's session.
 *
 * <p>The node's name contains the time when the lease ends, by the clock of ZooKeeper's leader. ZooKeeper does not
 * delete the node then. Instead, the next request in the queue deletes it, or {@link ZooKeeperAdmin} does.
 *
 * <h2>Why late calls do no harm</h2>
 *
 * Each change of the end is one transaction, which deletes the node and creates one with a new name. No name is used
 * twice. So a late or duplicate transaction fails after any later change, and after the release. A waiter that deletes
 * an overdue node names that node too, so either the waiter or the extension succeeds. The change also wakes the
 * waiter, which then reads the new end. A call that has timed out stops when the next one begins.
 *
 * <p>Thread-safe.
 */
final class LeasedNode {
    private static final Set<Code> CHANGED_MEANWHILE = EnumSet.of(Code.NONODE, Code.BADVERSION, Code.NODEEXISTS);
    private static final String DELETED = "its node was deleted from ZooKeeper";

    private final ZooKeeperCalls calls;
    private final String queue;
    private final HolderNode node;
    private final AtomicLong latestCall = new AtomicLong();
    private final AtomicLong changes = new AtomicLong();

    /** @param held the name of the node with which the request has got the lock */
    LeasedNode(ZooKeeperCalls calls, String queue, String held) {
        this.calls = calls;
        this.queue = queue;
        this.node = new HolderNode(calls, queue, held);
    }

    /** What ZooKeeper knows about the lock. */
    sealed interface State {}

    /** @param now the leader's time in milliseconds since 1970 */
    record Held(String name, Stat stat, long now) implements State {
        /** The rest of the lease; empty if the node has no lease yet. */
        Optional<Duration> left() {
            return LeaseNames.end(name).map(end -> Duration.ofMillis(end - now));
        }
    }

    record Lost(String reason) implements State {}

    CompletableFuture<State> read() {
        CompletableFuture<CuratorEvent> clock = calls.touch(queue);
        return node.call(calls::read)
                .thenCombine(
                        clock,
                        (found, touched) ->
                                found.map(own -> state(own, touched)).orElseGet(() -> new Lost(DELETED)));
    }

    /** Reads why the lock is lost; empty if it is not. Unlike {@link #read}, it needs no write for the leader's clock. */
    CompletableFuture<Optional<String>> poll() {
        return node.call(calls::read)
                .thenApply(found -> found.isEmpty() ? Optional.of(DELETED) : whyRevoked(found.get()));
    }

    private static Optional<String> whyRevoked(Found own) {
        return ZooKeeperPaths.revocation(own.answer()).map(reason -> "it was released by force: " + reason);
    }

    private State state(Found own, CuratorEvent touched) {
        Optional<String> revoked = whyRevoked(own);
        if (revoked.isPresent()) {
            return new Lost(revoked.get());
        }
        Held held = new Held(own.name(), own.answer().getStat(), ZooKeeperCalls.timeOf(touched, queue));
        return held.left().filter(Duration::isNegative).isPresent() ? new Lost("its lease is over") : held;
    }

    /** Sets the end of the lease. */
    CompletableFuture<Renewal> keepFor(Duration time) {
        return keepFor(time, latestCall.incrementAndGet());
    }

    private CompletableFuture<Renewal> keepFor(Duration time, long call) {
        return read().thenCompose(state -> {
            if (call != latestCall.get()) {
                throw new IllegalStateException("a later call has replaced this change of the lease");
            }
            return state instanceof Held held
                    ? replace(held, time, call)
                    : completedFuture(new Renewal.Gone(((Lost) state).reason()));
        });
    }

    private CompletableFuture<Renewal> replace(Held held, Duration time, long call) {
        String next =
                LeaseNames.next(held.name(), held.stat(), changes.incrementAndGet(), held.now() + time.toMillis());
        String path = queue + "/" + held.name();
        // With the version, so that the mark of a forced release is never lost.
        return calls.replace(path, held.stat().getVersion(), queue + "/" + next).thenCompose(event -> {
            if (CHANGED_MEANWHILE.contains(code(event))) {
                return keepFor(time, call);
            }
            requireOk(event, path);
            node.renamed(next);
            return completedFuture(new Renewal.Extended(time));
        });
    }

    /** Deletes the node, which releases the lock. */
    CompletableFuture<?> delete() {
        latestCall.incrementAndGet();
        return node.delete();
    }
}
