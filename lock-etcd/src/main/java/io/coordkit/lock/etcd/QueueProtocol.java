package io.coordkit.lock.etcd;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.TxnResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * How one {@link EtcdQueueEntry} joins the queue of its kind of lock, finds its position, and leaves. In all methods,
 * {@code lease} is the session's lease, and {@code revision} is the revision at which the entry's key was created.
 */
abstract class QueueProtocol {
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
     * @param changedAt the revision at which the key was last written
     */
    record Predecessor(ByteSequence key, long revision, long changedAt) {
        static Predecessor of(KeyValue entry) {
            return new Predecessor(entry.getKey(), entry.getCreateRevision(), entry.getModRevision());
        }

        /**
         * Whether the key was written again. It may then belong to another lease than its name says. Reads without
         * values need not report a key's lease.
         */
        boolean isChanged() {
            return changedAt != revision;
        }
    }

    final EtcdTransactions etcd;
    final EtcdSession session;
    final String name;
    /** The number in the entry's key. The entry ends the claim on it. */
    final long number;

    QueueProtocol(EtcdTransactions etcd, EtcdSession session, String name, long preferredNumber) {
        this.etcd = etcd;
        this.session = session;
        this.name = name;
        long free = preferredNumber;
        while (!session.strayKeys().claim(name, free)) {
            free = session.numbers().unused();
        }
        this.number = free;
    }

    abstract ByteSequence ownKey(long lease);

    /** Creates the key, unless the key or its tombstone exists. The first result of the reply is always that key. */
    abstract CompletableFuture<TxnResponse> put(long lease);

    /** Reads the position from the reply to a put that has created the key. Empty as for {@link #query}. */
    abstract CompletableFuture<Optional<Position>> entered(long lease, long revision, TxnResponse reply);

    /** Asks etcd for the current position. Empty if someone has deleted the key. */
    abstract CompletableFuture<Optional<Position>> query(long lease, long revision);

    /** @param revision 0 if it is unknown */
    abstract CompletableFuture<?> delete(long lease, long revision, boolean withTombstone);

    /** Called once, after etcd has deleted the key, if no put can create it again. */
    void deletedForGood() {}

    // ---- shortcuts for waiters, which a protocol need not have ------------------------------------------------------

    /** Notes that the entry has to wait. The protocol may run {@code wake} when it knows that the wait is over. */
    void beginWaiting(long lease, long revision, Runnable wake) {}

    /** Wakes the waiter, now or in a moment, because the key ahead was deleted. */
    void keyAheadIsGone(Runnable wake) {
        wake.run();
    }

    /**
     * Called before each request. Returns true if the entry is known to hold the lock, so that it need not ask etcd.
     *
     * @param isRecent whether etcd's last answer is so recent that the caller can use such a proof
     */
    boolean holdsWithoutQuery(boolean isRecent) {
        return false;
    }

    /** Undoes {@link #beginWaiting}. Returns by how much the end of the waiter's watch should be put off. */
    Duration endWaiting() {
        return Duration.ZERO;
    }
}
