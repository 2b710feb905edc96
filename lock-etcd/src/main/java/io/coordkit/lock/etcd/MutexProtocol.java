package io.coordkit.lock.etcd;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The queue of a mutex. The entry whose key was created first holds the lock. Each other entry waits until the key
 * created just before its own is deleted. etcd's Go client uses the same algorithm. The entry then reads whether it holds
 * the lock, unless the release has passed it an {@link EtcdBaton}.
 */
final class MutexProtocol extends QueueProtocol {
    private volatile Optional<Predecessor> predecessor = Optional.empty();
    private volatile boolean enteredBehindWaiter;
    /** Empty unless the entry has listened for a baton. */
    private volatile Optional<EtcdRelay> relay = Optional.empty();

    MutexProtocol(EtcdTransactions etcd, EtcdSession session, String name) {
        super(etcd, session, name, session.numbers().next());
    }

    private EtcdKeys keys(long lease) {
        return etcd.layout().mutex(name, lease, number);
    }

    @Override
    ByteSequence ownKey(long lease) {
        return keys(lease).own();
    }

    @Override
    CompletableFuture<TxnResponse> put(long lease) {
        return session.queues().enter(keys(lease), lease);
    }

    @Override
    CompletableFuture<Optional<Position>> entered(long lease, long revision, TxnResponse reply) {
        GetResponse newest = reply.getGetResponses().get(0);
        enteredBehindWaiter = newest.getCount() > 2;
        return CompletableFuture.completedFuture(
                Optional.of(position(newest.getKvs(), newest.getHeader().getRevision())));
    }

    @Override
    CompletableFuture<Optional<Position>> query(long lease, long revision) {
        EtcdKeys keys = keys(lease);
        return predecessor
                .map(before -> queryPredecessor(before, keys, revision))
                .orElseGet(() -> session.calls()
                        .call("lock query", () -> etcd.newest(keys, revision))
                        .thenApply(reply ->
                                found(keys, reply.getKvs(), reply.getHeader().getRevision())));
    }

    /**
     * Asks etcd for the current position, and first checks whether the known predecessor still exists. If it does, etcd
     * need not sort all entries of the queue, which would take long for a long queue.
     */
    private CompletableFuture<Optional<Position>> queryPredecessor(Predecessor before, EtcdKeys keys, long revision) {
        return session.calls()
                .call("lock query", () -> etcd.newestUnlessUnchanged(keys, revision, before, relay.isPresent()))
                .thenApply(reply -> {
                    noteSuccessors(reply.getGetResponses(), revision);
                    long readAt = reply.getHeader().getRevision();
                    return reply.isSucceeded()
                            ? Optional.of(new Position(revision, Optional.of(before), readAt))
                            : found(keys, reply.getGetResponses().get(0).getKvs(), readAt);
                });
    }

    /** The successors come with the read that grants the mutex, because a separate read is too late for a short hold. */
    private void noteSuccessors(List<GetResponse> reads, long revision) {
        if (reads.size() == 2) {
            List<KeyValue> upToOwn = reads.get(0).getKvs();
            if (upToOwn.size() == 1 && upToOwn.get(0).getCreateRevision() == revision) {
                relay.ifPresent(own -> own.holdsBefore(reads.get(1).getKvs()));
            }
        }
    }

    private Optional<Position> found(EtcdKeys keys, List<KeyValue> newest, long readAt) {
        if (!newest.isEmpty() && newest.get(0).getKey().equals(keys.own())) {
            return Optional.of(position(newest, readAt));
        }
        relay.ifPresent(EtcdRelay::stopListening);
        relay = Optional.empty(); // its batons are for the deleted key
        return Optional.empty();
    }

    private Position position(List<KeyValue> mineAndPredecessor, long readAt) {
        predecessor = mineAndPredecessor.stream().skip(1).findFirst().map(Predecessor::of);
        return new Position(mineAndPredecessor.get(0).getCreateRevision(), predecessor, readAt);
    }

    @Override
    CompletableFuture<?> delete(long lease, long revision, boolean withTombstone) {
        EtcdKeys keys = keys(lease);
        return session.calls()
                .call(
                        "release",
                        () -> withTombstone
                                ? etcd.leaveWithTombstone(keys, lease).thenAccept(reply -> {})
                                : session.queues().leave(keys, revision, lease, relay.flatMap(EtcdRelay::toPass)));
    }

    /**
     * Makes the number available for another entry. A late repetition of the removal does not affect that entry, because
     * it names the revision at which the key was created.
     */
    @Override
    void deletedForGood() {
        session.numbers().release(number);
    }

    /** Lets a baton wake this waiter, unless it has entered directly behind the holder, who knows nothing of it. */
    @Override
    void beginWaiting(long lease, long revision, Runnable wake) {
        if (enteredBehindWaiter && relay.isEmpty()) {
            String queue = etcd.layout().mutexPrefix(name);
            relay = Optional.of(new EtcdRelay(etcd, session.inbox(), queue, ownKey(lease), revision, wake));
            relay.ifPresent(EtcdRelay::listen);
        }
    }

    @Override
    void keyAheadIsGone(Runnable wake) {
        relay.ifPresentOrElse(EtcdRelay::wakeUnlessBatonArrives, wake);
    }

    @Override
    boolean holdsWithoutQuery(boolean isRecent) {
        relay.ifPresent(EtcdRelay::requestBegins);
        return isRecent && relay.map(EtcdRelay::acceptBaton).orElse(false);
    }

    /** After a baton, the caller gets the lock before the client spends time on its watch. */
    @Override
    Duration endWaiting() {
        relay.ifPresent(EtcdRelay::stopListening);
        return relay.isPresent() ? EtcdRelay.BATON_DELAY : Duration.ZERO;
    }
}
