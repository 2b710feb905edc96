package io.coordkit.lock.etcd;

import io.coordkit.lock.spi.Renewal;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The entry of a lock request in the lock's queue: a key in etcd that belongs to a lease. This class is for mutexes,
 * and {@link EtcdReadWriteEntry} is for read-write locks. The entry whose key was created first holds the lock. Each
 * other entry waits until the key created just before its own is deleted. etcd's Go client uses the same algorithm.
 * The entry then reads whether it holds the lock, unless the release has passed it an {@link EtcdBaton}.
 *
 * <h2>Late puts</h2>
 *
 * <p>If the answer to a put is lost, the put may still reach etcd at any later time, even after the entry was removed.
 * The key would then hold the lock, and nobody would release it. It would not expire either, because other entries keep
 * the shared lease alive.
 *
 * <p>To prevent this, an entry that is removed while a put has no answer also writes a second key, the tombstone. The
 * put takes effect only if there is no tombstone. The tombstone belongs to the same lease. So it exists as long as the
 * lease, and after that etcd refuses the put. {@link EtcdStrayKeys} deals with duplicates that the client does not
 * know about.
 *
 * <p>Never call {@link #request} and {@link #remove} at the same time. A removal that etcd has not confirmed may be
 * repeated at any time.
 */
class EtcdQueueEntry {
    /**
     * Where an entry is in its queue.
     *
     * @param grant the number for the fencing token; valid only if there is no predecessor
     * @param predecessor the entry to wait for; empty if this entry holds the lock
     * @param readAt the revision of etcd at which the position was read
     */
    record Position(long grant, Optional<Predecessor> predecessor, long readAt) {}

    /**
     * The entry ahead in the queue.
     *
     * @param key its key
     * @param revision the revision of etcd at which the key was created
     * @param lease the lease to which the key belongs
     */
    record Predecessor(ByteSequence key, long revision, long lease) {
        static Predecessor of(KeyValue entry) {
            return new Predecessor(entry.getKey(), entry.getCreateRevision(), entry.getLease());
        }
    }

    final EtcdTransactions etcd;
    final String name;
    final long number;
    private final EtcdSession session;
    private final AtomicInteger unansweredPuts = new AtomicInteger();
    private final AtomicBoolean counted = new AtomicBoolean();
    private final AtomicBoolean removed = new AtomicBoolean();
    private volatile boolean tombstoned;
    private volatile long revision;
    private volatile @Nullable EtcdOwnLease ownLease;
    private volatile Optional<Predecessor> predecessor = Optional.empty();
    private volatile boolean enteredBehindWaiter;
    private volatile Optional<EtcdRelay> relay = Optional.empty();

    EtcdQueueEntry(EtcdTransactions etcd, EtcdSession session, String name) {
        this(etcd, session, name, session.numbers().next());
    }

    EtcdQueueEntry(EtcdTransactions etcd, EtcdSession session, String name, long preferredNumber) {
        this.etcd = etcd;
        this.session = session;
        this.name = name;
        long free = preferredNumber;
        while (!session.strayKeys().claim(name, free)) {
            free = session.numbers().unused();
        }
        this.number = free;
    }

    final EtcdSession session() {
        return session;
    }

    /** The revision of etcd at which this entry's key was created; 0 if unknown. */
    final long revision() {
        return revision;
    }

    /** The key of this entry. Call this method only after a {@link #request} has completed. */
    final ByteSequence key() {
        return ownKey(session.lease().join());
    }

    /** Returns the position in the queue. Joins the queue first if this entry has not joined it yet. */
    final CompletableFuture<Position> request() {
        return session.lease().thenCompose(lease -> revision == 0 ? enter(lease) : query(lease));
    }

    private CompletableFuture<Position> enter(long lease) {
        if (counted.compareAndSet(false, true)) {
            session.added();
        }
        return session.calls().call("lock request", () -> sendEntry(lease)).thenCompose(reply -> {
            List<KeyValue> own = reply.getGetResponses().get(0).getKvs();
            if (own.isEmpty()) {
                throw new IllegalStateException("this lock request was already abandoned");
            }
            revision = own.get(0).getCreateRevision();
            return reply.isSucceeded() ? entered(lease, reply) : query(lease);
        });
    }

    private CompletableFuture<TxnResponse> sendEntry(long lease) {
        unansweredPuts.incrementAndGet();
        return put(lease).thenApply(reply -> {
            unansweredPuts.decrementAndGet();
            return reply;
        });
    }

    /** Joins the queue again, at its end. Needed if someone has deleted the key. */
    final CompletableFuture<Position> enterAgain(long lease) {
        revision = 0;
        relay.ifPresent(EtcdRelay::stopListening);
        relay = Optional.empty();
        return enter(lease);
    }

    /** Reads whether the key of an entry ahead still exists. May be called at any time. */
    final CompletableFuture<Boolean> stillExists(Predecessor ahead) {
        return session.calls()
                .call("lock query", () -> etcd.read(List.of(ahead.key())))
                .thenApply(reply ->
                        reply.get(0).getKvs().stream().anyMatch(key -> key.getCreateRevision() == ahead.revision()));
    }

    /** Lets a baton wake this waiter, unless it has entered directly behind the holder, who knows nothing of it. */
    final void listenForBaton(Runnable wake) {
        if (enteredBehindWaiter && relay.isEmpty()) {
            relay = Optional.of(
                    new EtcdRelay(etcd, session.inbox(), etcd.layout().mutexPrefix(name), key(), revision, wake));
            relay.ifPresent(EtcdRelay::listen);
        }
    }

    /** Empty unless this entry has listened for a baton. */
    final Optional<EtcdRelay> relay() {
        return relay;
    }

    // ---- the queue of a mutex ---------------------------------------------------------------------------------------

    ByteSequence ownKey(long lease) {
        return keys(lease).own();
    }

    private EtcdKeys keys(long lease) {
        return etcd.layout().mutex(name, lease, number);
    }

    /**
     * Creates the key, unless the key or its tombstone exists. The first result of the reply is always this entry's own
     * key.
     */
    CompletableFuture<TxnResponse> put(long lease) {
        return session.queues().enter(keys(lease), lease);
    }

    /** Reads the position from the reply to a put that has created the key. */
    CompletableFuture<Position> entered(long lease, TxnResponse reply) {
        GetResponse newest = reply.getGetResponses().get(0);
        enteredBehindWaiter = newest.getCount() > 2;
        return CompletableFuture.completedFuture(
                position(newest.getKvs(), newest.getHeader().getRevision()));
    }

    /** Asks etcd for the current position. Call this method only after the key was created. */
    CompletableFuture<Position> query(long lease) {
        EtcdKeys keys = keys(lease);
        return predecessor
                .map(before -> queryPredecessor(before, lease, keys))
                .orElseGet(() -> session.calls()
                        .call("lock query", () -> etcd.newest(keys, revision))
                        .thenCompose(reply -> found(
                                lease, keys, reply.getKvs(), reply.getHeader().getRevision())));
    }

    CompletableFuture<?> delete(long lease, boolean withTombstone) {
        EtcdKeys keys = keys(lease);
        return session.calls()
                .call(
                        "release",
                        () -> withTombstone
                                ? etcd.leaveWithTombstone(keys, lease).thenAccept(reply -> {})
                                : session.queues().leave(keys, revision, lease, relay.flatMap(EtcdRelay::toPass)));
    }

    /**
     * Makes the number of this entry available for another one. Called once, after etcd has deleted the key, if no put
     * can create it again. A late repetition of the removal does not affect the next entry, because it deletes the key
     * only if that was created at {@link #revision}.
     */
    void releaseNumber() {
        session.numbers().release(number);
    }

    /**
     * Asks etcd for the current position, and first checks whether the known predecessor still exists. If it does, etcd
     * need not sort all entries of the queue, which would take long for a long queue.
     */
    private CompletableFuture<Position> queryPredecessor(Predecessor before, long lease, EtcdKeys keys) {
        return session.calls()
                .call("lock query", () -> etcd.newestUnlessUnchanged(keys, revision, before, relay.isPresent()))
                .thenCompose(reply -> {
                    noteSuccessors(reply.getGetResponses());
                    long readAt = reply.getHeader().getRevision();
                    return reply.isSucceeded()
                            ? CompletableFuture.completedFuture(new Position(revision, Optional.of(before), readAt))
                            : found(lease, keys, reply.getGetResponses().get(0).getKvs(), readAt);
                });
    }

    /** The successors come with the read that grants the mutex, because a separate read is too late for a short hold. */
    private void noteSuccessors(List<GetResponse> reads) {
        if (reads.size() == 2) {
            List<KeyValue> upToOwn = reads.get(0).getKvs();
            if (upToOwn.size() == 1 && upToOwn.get(0).getCreateRevision() == revision) {
                relay.ifPresent(own -> own.holdsBefore(reads.get(1).getKvs()));
            }
        }
    }

    private CompletableFuture<Position> found(long lease, EtcdKeys keys, List<KeyValue> newest, long readAt) {
        if (!newest.isEmpty() && newest.get(0).getKey().equals(keys.own())) {
            return CompletableFuture.completedFuture(position(newest, readAt));
        }
        return enterAgain(lease);
    }

    private Position position(List<KeyValue> mineAndPredecessor, long readAt) {
        predecessor = mineAndPredecessor.stream().skip(1).findFirst().map(Predecessor::of);
        return new Position(mineAndPredecessor.get(0).getCreateRevision(), predecessor, readAt);
    }

    // ---- leases without renewals ------------------------------------------------------------------------------------

    /** Keeps the key of a held mutex without renewals. Do not call {@link #request} after {@link #hasOwnLease}. */
    final CompletableFuture<Renewal> keepFor(Duration time) {
        EtcdOwnLease own = ownLease;
        if (own == null) {
            return preventLatePuts().thenCompose(prevented -> {
                ownLease = new EtcdOwnLease(etcd, session, key(), revision);
                return keepFor(time);
            });
        }
        return own.keepFor(time).thenApply(renewal -> {
            if (renewal instanceof Renewal.Extended) {
                uncount();
            }
            return renewal;
        });
    }

    /** Reads why this entry has lost its mutex; empty if it has not. The session's lease need not exist any more. */
    final CompletableFuture<Optional<String>> poll() {
        return session.calls()
                .call("poll", () -> etcd.read(List.of(key())))
                .thenApply(reply -> EtcdRenewals.whyLost(revision, reply.get(0).getKvs()));
    }

    /** A key with a lease of its own can expire without a removal. So its tombstone is written in advance. */
    private CompletableFuture<Void> preventLatePuts() {
        if (!needsTombstone()) {
            return CompletableFuture.completedFuture(null);
        }
        long lease = session.lease().join();
        return EtcdLockCalls.unlessLeaseGone(
                session.calls().call("lease", () -> etcd.writeTombstone(keys(lease), lease)));
    }

    /** Whether the key may belong to a lease of its own, and so exist longer than the session. */
    final boolean hasOwnLease() {
        return ownLease != null;
    }

    // ---- removal ----------------------------------------------------------------------------------------------------

    /** Deletes the key. If a put of this entry reaches etcd later, it has no effect. */
    final CompletableFuture<Void> remove() {
        relay.ifPresent(EtcdRelay::stopListening);
        EtcdOwnLease own = ownLease;
        if (own == null && !counted.get()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> deleted = own != null
                ? own.release()
                : EtcdLockCalls.unlessLeaseGone(delete(session.lease().join(), needsTombstone()));
        return deleted.whenComplete((reply, failure) -> {
            if (failure != null) {
                session.retryRemoval(this);
                return;
            }
            uncount();
            if (removed.compareAndSet(false, true) && !tombstoned && revision != 0) {
                releaseNumber();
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

    private void uncount() {
        if (counted.compareAndSet(true, false)) {
            session.strayKeys().release(name, number);
            session.removed();
        }
    }
}
