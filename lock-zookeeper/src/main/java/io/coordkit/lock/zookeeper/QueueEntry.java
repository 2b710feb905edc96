package io.coordkit.lock.zookeeper;

import static io.coordkit.lock.zookeeper.ZooKeeperCalls.code;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.lock.zookeeper.QueueNode.Listing;
import io.coordkit.lock.zookeeper.QueueNode.Node;
import io.coordkit.lock.zookeeper.ZooKeeperCalls.LeaderSync;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.zookeeper.KeeperException.Code;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry of a lock request in the queue of a mutex. The entry is stored as a node in ZooKeeper, and this object
 * exists until that node is certainly deleted. {@link ReadWriteEntry} is for read-write locks.
 *
 * <p>ZooKeeper itself deletes the node only when the client's session ends. The session can last as long as the
 * process, so the node of an abandoned request would block the lock. To prevent this, an entry removes itself if it is
 * not renewed. An entry that holds the lock does this after the TTL. An entry that waits does it after twice the TTL,
 * because a waiting client repeats its request every TTL.
 *
 * <p>Thread-safe. The monitor is never held during calls to ZooKeeper or to other classes.
 */
class QueueEntry {
    private static final Logger log = LoggerFactory.getLogger(QueueEntry.class);

    final ZooKeeperLockBackend backend;
    final QueueNode node;
    private final Duration ttl;
    private final Runnable wake;
    private final CompletableFuture<Void> gone = new CompletableFuture<>();

    private final long begunAt;

    private volatile boolean behindOthers;
    private volatile boolean granted;

    private boolean withdrawn;
    private CompletableFuture<?> writes = CompletableFuture.completedFuture(null);
    private @Nullable String watched;
    private long keptUntil;

    QueueEntry(ZooKeeperLockBackend backend, QueueNode node, Duration ttl, Runnable wake) {
        this.backend = backend;
        this.node = node;
        this.ttl = ttl;
        this.wake = wake;
        this.begunAt = backend.timer().nanoTime();
    }

    /**
     * Whether this entry can no longer get the lock, because it was withdrawn or its session has ended. The request
     * then needs a new entry.
     */
    boolean isOver() {
        Node own = node.known();
        return isWithdrawn()
                || (own != null && own.session() != backend.session().id());
    }

    private synchronized boolean isWithdrawn() {
        return withdrawn;
    }

    // ---- requests ---------------------------------------------------------------------------------------------------

    CompletableFuture<Answer> request() {
        String refusal = backend.session().refusal(ttl);
        if (refusal != null) {
            return CompletableFuture.failedFuture(new ConfigurationException(refusal));
        }
        if (keepFor(ttl)) {
            backend.add(this);
        }
        // A known node was created after this object, through the leader. So the session was alive then.
        Node own = node.known();
        Duration age = Duration.ofNanos(backend.timer().nanoTime() - begunAt);
        return own != null && backend.session().isRecent(age)
                ? node.listAgain(own).thenCompose(listing -> answer(listing, age))
                : node.list().thenCompose(listing -> answer(listing, Duration.ZERO));
    }

    /** Returns the entry ahead, for which this entry must wait. Empty if this entry can have the lock. */
    Optional<String> predecessor(String own, List<String> queue) {
        return ZooKeeperPaths.predecessor(own, queue);
    }

    /**
     * Returns the grant, which is the number for the fencing token. Call this method only if there is no entry ahead.
     */
    CompletableFuture<Long> grant(Node own) {
        node.hasMutex();
        return CompletableFuture.completedFuture(own.czxid());
    }

    /** @param age how long before the request the call was sent that has confirmed the session */
    private CompletableFuture<Answer> answer(Listing listing, Duration age) {
        Node own = listing.own();
        List<String> queue = listing.queue();
        if (own.session() != backend.session().id()) {
            throw withdrawBecause("its session has ended");
        }
        if (!queue.contains(own.name())) {
            throw withdrawBecause("its node " + node.path(own.name()) + " was deleted by another client");
        }
        node.own(queue).stream().filter(each -> !each.equals(own.name())).forEach(duplicate -> {
            var _ = backend.calls().deleteGuaranteed(node.path(duplicate));
        });
        node.duplicatesDeleted();
        return predecessor(own.name(), queue)
                .map(ahead -> LeaseNames.end(ahead)
                        .map(until -> behindLease(own, ahead, until))
                        .orElseGet(() -> CompletableFuture.completedFuture(pending(ahead, ttl))))
                .orElseGet(() -> grant(own).thenApply(grant -> granted(grant, age)));
    }

    /** Waits for the end of the lease ahead. If the lease has ended, deletes its node and asks again. */
    private CompletableFuture<Answer> behindLease(Node own, String ahead, long until) {
        String path = node.path(own.name());
        return backend.calls().touch(path).thenCompose(touched -> {
            Duration left = Duration.ofMillis(until - ZooKeeperCalls.timeOf(touched, path) + 1);
            return left.isNegative() || left.isZero()
                    ? backend.calls()
                            .deleteIfPresent(node.path(ahead))
                            .thenCompose(deleted -> node.list())
                            .thenCompose(listing -> answer(listing, Duration.ZERO))
                    : CompletableFuture.completedFuture(pending(ahead, left.compareTo(ttl) < 0 ? left : ttl));
        });
    }

    private IllegalStateException withdrawBecause(String why) {
        var _ = withdraw();
        return new IllegalStateException(why);
    }

    private Answer pending(String predecessor, Duration retryAfter) {
        behindOthers = !backend.isOwn(predecessor);
        String ahead = node.path(predecessor);
        String before;
        synchronized (this) {
            before = watched;
            watched = withdrawn ? null : ahead;
        }
        if (before != null && !before.equals(ahead)) {
            backend.wakeups().remove(before, wake);
        }
        if (keepFor(ttl.multipliedBy(2))) {
            backend.wakeups().watch(ahead, wake);
        }
        return new Answer.Pending(retryAfter);
    }

    private Answer granted(long grant, Duration age) {
        if (grant >= 1L << 53) {
            throw new IllegalStateException("ZooKeeper's transaction id 0x" + Long.toHexString(grant)
                    + " is too large for a fencing token, because its epoch is not below 2^21");
        }
        if (!keepFor(ttl)) {
            throw new IllegalStateException("this lock request was abandoned");
        }
        granted = true;
        return new Answer.Granted(grant, backend.session().validFor(ttl, age));
    }

    /** Whether the entry ahead, for which this entry waits, belongs to another client. */
    boolean isBehindOthers() {
        return behindOthers;
    }

    // ---- renewals ---------------------------------------------------------------------------------------------------

    /**
     * Checks that this entry still has the lock, and keeps it for another TTL.
     *
     * @param leader a {@code sync} that was just sent to ZooKeeper's leader. Its answer shows that the session is alive
     */
    CompletableFuture<Renewal> renew(LeaderSync leader) {
        Node own = node.known();
        if (own == null || isOver()) {
            return CompletableFuture.completedFuture(ended());
        }
        return backend.calls()
                .read(node.path(own.name()))
                .thenCompose(leader::confirm)
                .thenApply(event -> renewal(own, event));
    }

    private Renewal renewal(Node own, CuratorEvent event) {
        if (code(event) == Code.NONODE) {
            return new Renewal.Gone("its node is gone from ZooKeeper: deleted, or lost with its session");
        }
        ZooKeeperCalls.requireOk(event, node.path(own.name()));
        Optional<String> revocation = ZooKeeperPaths.revocation(event);
        if (revocation.isPresent()) {
            return new Renewal.Gone("it was released by force: " + revocation.get());
        }
        boolean ours = event.getStat().getCzxid() == own.czxid()
                && own.session() == backend.session().id();
        return ours && keepFor(ttl) ? new Renewal.Extended(backend.session().validFor(ttl)) : ended();
    }

    private static Renewal ended() {
        return new Renewal.Gone("its ZooKeeper session has ended, or it was not renewed in time");
    }

    /**
     * Keeps the entry until {@code time} from now. After that, the entry is withdrawn automatically. Returns false if
     * the entry is already withdrawn.
     */
    private boolean keepFor(Duration time) {
        long until = backend.timer().nanoTime() + time.toNanos();
        synchronized (this) {
            if (withdrawn) {
                return false;
            }
            keptUntil = until;
        }
        backend.checkEntriesAt(until);
        return true;
    }

    /** The time until which the entry is kept without a renewal, by the clock of the backend's timer. */
    synchronized long keptUntil() {
        return keptUntil;
    }

    /** Withdraws the entry if it was not renewed in time. */
    void withdrawIfOverdue() {
        synchronized (this) {
            if (withdrawn || keptUntil - backend.timer().nanoTime() > 0) {
                return;
            }
            withdrawn = true;
        }
        log.warn(
                "A lock request in {} was not renewed within its TTL of {}, so it was removed",
                node.queue(),
                LogText.duration(ttl));
        startRemoval();
    }

    /** Returns how long this entry keeps its lock without a renewal. Zero if it does not hold the lock. */
    Duration heldFor() {
        long left = keptUntil() - backend.timer().nanoTime();
        return Duration.ofNanos(granted && !isWithdrawn() ? Math.max(0, left) : 0);
    }

    /**
     * Makes a held lock independent of the session for the rest of its TTL, by giving it a lease. The entry is withdrawn
     * if that succeeds.
     */
    CompletableFuture<?> outliveSession() {
        Node own = Objects.requireNonNull(node.known());
        return new LeasedNode(backend.calls(), node.queue(), own.name())
                .keepFor(heldFor())
                .thenAccept(renewal -> {
                    if (renewal instanceof Renewal.Extended) {
                        var _ = withdraw(); // its node is replaced
                    }
                });
    }

    // ---- withdrawal -------------------------------------------------------------------------------------------------

    /**
     * Withdraws the entry, which ends the request or releases the lock. Completes when the node is certainly deleted.
     * Idempotent.
     */
    CompletableFuture<Void> withdraw() {
        boolean first;
        synchronized (this) {
            first = !withdrawn;
            withdrawn = true;
        }
        if (first) {
            startRemoval();
        }
        return gone.copy();
    }

    private void startRemoval() {
        String waitedFor;
        synchronized (this) {
            waitedFor = watched;
            watched = null;
        }
        if (waitedFor != null) {
            backend.wakeups().remove(waitedFor, wake);
        }
        removeNodeAfterWrites();
    }

    /**
     * Registers a write that this entry makes, so that its node is deleted only after the write.
     *
     * @param settled completes when the write has succeeded or failed
     * @return false if the entry is withdrawn. Then the caller must not write
     */
    synchronized boolean mayWrite(CompletableFuture<?> settled) {
        if (!withdrawn) {
            writes = writes.isDone() ? settled : CompletableFuture.allOf(writes, settled);
        }
        return !withdrawn;
    }

    private synchronized CompletableFuture<?> writes() {
        return writes;
    }

    private void removeNodeAfterWrites() {
        var _ = node.forbidCreation().thenCompose(ignored -> writes()).whenComplete((settled, failure) -> removeNode());
    }

    private void removeNode() {
        // A failure means that the Curator client is closed. ZooKeeper has then deleted the nodes of its session.
        var _ = backend.removals().untilDone(this::removeNodeOnce).whenComplete((done, failure) -> {
            gone.complete(null);
            backend.remove(this);
        });
    }

    private CompletableFuture<Void> removeNodeOnce() {
        return backend.isClosing() ? node.deleteGuaranteed() : node.delete();
    }
}
