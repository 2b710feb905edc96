package io.coordkit.lock.etcd;

import io.coordkit.etcd.internal.EtcdCalls;
import io.coordkit.lock.etcd.QueueProtocol.Position;
import io.coordkit.lock.etcd.QueueProtocol.Predecessor;
import io.coordkit.lock.spi.Renewal;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.TxnResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The entry of a lock request in the lock's queue: a key in etcd that belongs to a lease. This class has the life of the
 * key, and its {@link QueueProtocol} knows the kind of lock.
 *
 * <h2>Late puts</h2>
 *
 * <p>If the answer to a put is lost, the put may still reach etcd at any later time, even after the entry was removed.
 * The key would then hold the lock, and nobody would release it. It would not expire either, because other entries keep
 * the shared lease alive.
 *
 * <p>To prevent this, an entry that is removed while a put has no answer also writes a second key, the tombstone. The
 * put takes effect only if there is no tombstone. The tombstone belongs to the same lease. So it exists as long as the
 * lease, and after that etcd rejects the put. {@link EtcdStrayKeys} deals with duplicates that the client does not
 * know about.
 *
 * <p>Never call {@link #request} and {@link #remove} at the same time. A removal that etcd has not confirmed may be
 * retried at any time.
 */
final class EtcdQueueEntry {
    private enum Stage {
        NEW(false),
        /** A put was sent, and the key may exist. */
        ENTERING(true),
        /** The key was created. After a failed {@link #keepFor}, it may have moved to a lease of its own. */
        QUEUED(true),
        OWN_LEASE(false),
        REMOVED(false);

        /** Whether the key may belong to the session's lease, which must then not be revoked. */
        final boolean needsSession;

        Stage(boolean needsSession) {
            this.needsSession = needsSession;
        }
    }

    /**
     * @param revision the revision of etcd at which the key was created; 0 if unknown
     * @param ownLease null until the first {@link #keepFor}
     */
    private record State(
            Stage stage, long revision, @Nullable EtcdOwnLease ownLease) {}

    private final QueueProtocol queue;
    private final EtcdTransactions etcd;
    private final EtcdSession session;
    private final AtomicReference<State> state = new AtomicReference<>(new State(Stage.NEW, 0, null));
    private final AtomicInteger unansweredPuts = new AtomicInteger();
    private volatile boolean tombstoned;

    EtcdQueueEntry(QueueProtocol queue) {
        this.queue = queue;
        this.etcd = queue.etcd;
        this.session = queue.session;
    }

    QueueProtocol queue() {
        return queue;
    }

    EtcdSession session() {
        return session;
    }

    /** The revision of etcd at which this entry's key was created; 0 if unknown. */
    long revision() {
        return state().revision();
    }

    /** The key of this entry. Call this method only after a {@link #request} has completed. */
    ByteSequence key() {
        return queue.ownKey(session.lease().join());
    }

    private State state() {
        return Objects.requireNonNull(state.get());
    }

    /** Changes the state unless the entry is removed, and tells the session. Returns whether it has changed. */
    private boolean become(Stage stage, long revision, @Nullable EtcdOwnLease ownLease) {
        State next = new State(stage, revision, ownLease);
        Stage before = state.getAndUpdate(now -> now.stage() == Stage.REMOVED ? now : next)
                .stage();
        if (before == Stage.NEW) {
            session.added();
        } else if (before.needsSession && !stage.needsSession) {
            session.strayKeys().release(queue.name, queue.number);
            session.removed();
        }
        return before != Stage.REMOVED;
    }

    /** Returns the position in the queue. Joins the queue first if this entry has not joined it yet. */
    CompletableFuture<Position> request() {
        return session.lease()
                .thenCompose(lease -> revision() == 0 ? enter(lease) : orEnter(lease, queue.query(lease, revision())));
    }

    /** Joins the queue again, at its end, if someone has deleted the key. */
    private CompletableFuture<Position> orEnter(long lease, CompletableFuture<Optional<Position>> position) {
        return position.thenCompose(
                found -> found.map(CompletableFuture::completedFuture).orElseGet(() -> enter(lease)));
    }

    private CompletableFuture<Position> enter(long lease) {
        if (!become(Stage.ENTERING, 0, null)) {
            return CompletableFuture.failedFuture(abandoned());
        }
        return session.calls().call("lock request", () -> put(lease)).thenCompose(reply -> {
            List<KeyValue> own = reply.getGetResponses().get(0).getKvs();
            if (own.isEmpty()) {
                throw abandoned();
            }
            long revision = own.get(0).getCreateRevision();
            become(Stage.QUEUED, revision, null);
            return orEnter(
                    lease, reply.isSucceeded() ? queue.entered(lease, revision, reply) : queue.query(lease, revision));
        });
    }

    private static IllegalStateException abandoned() {
        return new IllegalStateException("this lock request was already abandoned");
    }

    private CompletableFuture<TxnResponse> put(long lease) {
        unansweredPuts.incrementAndGet();
        return EtcdCalls.send(() -> queue.put(lease)).thenApply(reply -> {
            unansweredPuts.decrementAndGet();
            return reply;
        });
    }

    /** Reads whether the key of an entry ahead still exists. May be called at any time. */
    CompletableFuture<Boolean> stillExists(Predecessor ahead) {
        return session.calls()
                .call("lock query", () -> etcd.read(List.of(ahead.key())))
                .thenApply(reply ->
                        reply.get(0).getKvs().stream().anyMatch(key -> key.getCreateRevision() == ahead.revision()));
    }

    // ---- leases without renewals ------------------------------------------------------------------------------------

    /** Keeps the key of a held mutex without renewals. Do not call {@link #request} after {@link #hasOwnLease}. */
    CompletableFuture<Renewal> keepFor(Duration time, @Nullable Instant minimumEnd) {
        EtcdOwnLease own = state().ownLease();
        if (own != null) {
            return keepFor(own, time, minimumEnd);
        }
        return preventLatePuts().thenCompose(prevented -> {
            EtcdOwnLease first = new EtcdOwnLease(etcd, session, key(), revision());
            become(Stage.QUEUED, revision(), first);
            return keepFor(first, time, minimumEnd);
        });
    }

    private CompletableFuture<Renewal> keepFor(EtcdOwnLease own, Duration time, @Nullable Instant minimumEnd) {
        return own.keepFor(time, minimumEnd).thenApply(renewal -> {
            if (renewal instanceof Renewal.Extended) {
                become(Stage.OWN_LEASE, revision(), own);
            }
            return renewal;
        });
    }

    /** Reads why this entry has lost its mutex; empty if it has not. The session's lease need not exist any more. */
    CompletableFuture<Optional<String>> poll() {
        return session.calls()
                .call("poll", () -> etcd.read(List.of(key())))
                .thenApply(
                        reply -> EtcdRenewals.whyLost(revision(), reply.get(0).getKvs()));
    }

    /** A key with a lease of its own can expire without a removal. So its tombstone is written in advance. */
    private CompletableFuture<Void> preventLatePuts() {
        if (!needsTombstone()) {
            return CompletableFuture.completedFuture(null);
        }
        long lease = session.lease().join();
        EtcdKeys keys = etcd.layout().mutex(queue.name, lease, queue.number);
        return EtcdLockCalls.unlessLeaseGone(session.calls().call("lease", () -> etcd.writeTombstone(keys, lease)));
    }

    /** Whether the key may belong to a lease of its own, and so exist longer than the session. */
    boolean hasOwnLease() {
        return state().ownLease() != null;
    }

    // ---- removal ----------------------------------------------------------------------------------------------------

    /** Deletes the key. If a put of this entry reaches etcd later, it has no effect. */
    CompletableFuture<Void> remove() {
        var _ = queue.endWaiting();
        State now = state();
        EtcdOwnLease own = now.ownLease();
        if (own == null && !now.stage().needsSession) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> deleted = own != null
                ? own.release()
                : EtcdLockCalls.unlessLeaseGone(queue.delete(session.lease().join(), now.revision(), needsTombstone()));
        return deleted.whenComplete((reply, failure) -> {
            if (failure != null) {
                session.retryRemoval(this);
            } else if (become(Stage.REMOVED, now.revision(), own) && !tombstoned && now.revision() != 0) {
                queue.deletedForGood();
            }
        });
    }

    /** Whether a put may still reach etcd. If so, neither the number nor the session is used for new entries. */
    private boolean needsTombstone() {
        if (unansweredPuts.get() > 0) {
            tombstoned = true;
            session.retire(); // after its last entry, the lease is revoked, and etcd deletes the tombstone
        }
        return tombstoned;
    }
}
