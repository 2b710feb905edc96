package io.coordkit.lock.etcd;

import io.coordkit.lock.etcd.EtcdKeys.Shared;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The queue of a read-write lock. A writer waits for the key that was
 * created just before its own. A reader waits for the newest writer's key that was created before its own. When that
 * key is deleted, the entry asks etcd whether it must wait for another one.
 *
 * <h2>Grants</h2>
 *
 * <p>An entry that no longer has to wait also needs a grant, the number for its fencing token. The grant is the
 * revision of a separate key, the grant key. A writer gets a new grant by writing this key. Readers use the revision
 * that the key has, and the first reader creates the key if it does not exist. No other entry can write the key while
 * readers hold the lock. So all readers between two writers have the same grant.
 *
 * <p>The grant key must exist as long as an entry uses its revision, but not forever. So an entry that leaves and finds
 * the queue empty deletes the grant key in a second transaction. Between the two transactions, another entry may join
 * and use the grant. To make this visible, each entry that joins changes a further key, {@code entered}. The grant key
 * is deleted only if {@code entered} has not changed. If the last entry expires instead, {@link EtcdOrphanGrants}
 * deletes both keys.
 */
final class ReadWriteProtocol extends QueueProtocol {
    private final Access access;

    /** Numbers are not used again, because the grant key can still name an entry that has left. */
    ReadWriteProtocol(EtcdTransactions etcd, EtcdSession session, String name, Access access) {
        super(etcd, session, name, session.numbers().unused());
        this.access = access;
    }

    private Shared keys(long lease) {
        return etcd.layout().shared(name, access, lease, number);
    }

    @Override
    ByteSequence ownKey(long lease) {
        return keys(lease).own();
    }

    @Override
    CompletableFuture<TxnResponse> put(long lease) {
        return etcd.enterShared(keys(lease), lease);
    }

    @Override
    CompletableFuture<Optional<Position>> entered(long lease, long revision, TxnResponse reply) {
        return position(lease, revision, reply);
    }

    @Override
    CompletableFuture<Optional<Position>> query(long lease, long revision) {
        return session.calls()
                .call("lock query", () -> etcd.readShared(keys(lease), revision))
                .thenCompose(reply -> {
                    // After a deletion, a late put may have created the key again, at the end of the queue.
                    boolean queued = reply.getGetResponses().get(0).getKvs().stream()
                            .anyMatch(own -> own.getCreateRevision() == revision);
                    return queued
                            ? position(lease, revision, reply)
                            : CompletableFuture.completedFuture(Optional.empty());
                });
    }

    /**
     * Reads from a reply which entry is ahead, and gets a grant if there is none.
     *
     * @param reply the entry's own key, the newest two keys that can block it, and the grant key
     */
    private CompletableFuture<Optional<Position>> position(long lease, long revision, TxnResponse reply) {
        List<GetResponse> found = reply.getGetResponses();
        long readAt = reply.getHeader().getRevision();
        Shared keys = keys(lease);
        Optional<Predecessor> before = found.get(1).getKvs().stream()
                .filter(each -> !each.getKey().equals(keys.own()))
                .findFirst()
                .map(Predecessor::of);
        if (before.isPresent()) {
            return CompletableFuture.completedFuture(Optional.of(new Position(0, before, readAt)));
        }
        Optional<KeyValue> grant = found.get(2).getKvs().stream().findFirst();
        boolean has = grant.isPresent()
                && (access == Access.READ || grant.get().getValue().equals(keys.own()));
        return has
                ? CompletableFuture.completedFuture(holds(grant.get(), readAt))
                : takeGrant(
                        lease,
                        revision,
                        keys,
                        grant.map(KeyValue::getModRevision).orElse(0L));
    }

    private CompletableFuture<Optional<Position>> takeGrant(long lease, long revision, Shared keys, long lastGrant) {
        return session.calls()
                .call("lock grant", () -> etcd.takeGrant(keys, revision, lastGrant))
                .thenCompose(reply -> {
                    List<KeyValue> grant = reply.getGetResponses().get(0).getKvs();
                    return reply.isSucceeded()
                            ? CompletableFuture.completedFuture(
                                    holds(grant.get(0), reply.getHeader().getRevision()))
                            : query(
                                    lease,
                                    revision); // key deleted, or grant taken by another reader or an earlier attempt
                });
    }

    private static Optional<Position> holds(KeyValue grant, long readAt) {
        return Optional.of(new Position(grant.getModRevision(), Optional.empty(), readAt));
    }

    @Override
    CompletableFuture<?> delete(long lease, long revision, boolean withTombstone) {
        Shared keys = keys(lease);
        return session.calls()
                .call("release", () -> etcd.leaveShared(keys, lease, withTombstone))
                .thenCompose(reply -> {
                    List<GetResponse> found = reply.getGetResponses();
                    boolean empty = found.get(0).getKvs().isEmpty();
                    Optional<KeyValue> lastEntry =
                            found.get(1).getKvs().stream().findFirst();
                    return empty && lastEntry.isPresent()
                            ? session.calls()
                                    .call(
                                            "clean-up",
                                            () -> etcd.deleteGrant(
                                                    name, lastEntry.get().getModRevision()))
                            : CompletableFuture.completedFuture(reply);
                });
    }
}
