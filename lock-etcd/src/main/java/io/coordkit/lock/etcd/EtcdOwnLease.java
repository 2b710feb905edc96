package io.coordkit.lock.etcd;

import io.coordkit.BackendUnreachableException;
import io.coordkit.etcd.internal.EtcdFailures;
import io.coordkit.lock.spi.Renewal;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the key of a held mutex without renewals. For each new end, the key moves to a new lease of etcd that nobody
 * keeps alive. Three rules make late and duplicate calls harmless:
 *
 * <ul>
 *   <li>A move names the revisions at which the key was created and last changed. It changes the key, so after it, no
 *       earlier move and no duplicate has any effect. etcd's revisions thus number the calls.
 *   <li>A lease is revoked only after etcd has acknowledged a later move, or the deletion of the key. The key can then
 *       never belong to this lease again.
 *   <li>The release deletes the key by its name and the revision of its creation, whichever lease it belongs to.
 * </ul>
 *
 * <p>None of these calls needs the client's shared lease, which may have expired long ago. If the answer to the request
 * for a lease is lost, that lease stays in etcd until its time is over. It has no key, and blocks nothing.
 *
 * <p>A restart or election of etcd prolongs the lease. {@link EtcdOverdueKeys} makes up for that.
 *
 * <p>Never call {@link #keepFor} before the previous call has succeeded or failed.
 */
final class EtcdOwnLease {
    private final EtcdTransactions etcd;
    private final EtcdSession session;
    private final ByteSequence key;
    private final long createdAt;
    /** The leases that were requested for the key, and are not known to be revoked. */
    private final Set<Long> leases = ConcurrentHashMap.newKeySet();

    private volatile long changedAt;

    /** @param createdAt the revision at which the key was created */
    EtcdOwnLease(EtcdTransactions etcd, EtcdSession session, ByteSequence key, long createdAt) {
        this.etcd = etcd;
        this.session = session;
        this.key = key;
        this.createdAt = createdAt;
        this.changedAt = createdAt;
    }

    /**
     * Lets etcd delete the key after the given time, unless the key is gone or was released by force.
     *
     * @param minimumEnd that end by the wall clock, if the holder has released the lock; otherwise null
     */
    CompletableFuture<Renewal> keepFor(Duration time, @Nullable Instant minimumEnd) {
        return session.grant(time).thenCompose(granted -> {
            long lease = granted.getID();
            String note = minimumEnd == null
                    ? ""
                    : new EtcdMinimumNote(granted.getHeader().getRaftTerm(), minimumEnd).encode();
            leases.add(lease);
            return moveTo(lease, note)
                    .exceptionallyCompose(EtcdOwnLease::tooLate)
                    // A key that was released by force may belong to the new lease. So only release() revokes it.
                    .thenCompose(lost -> lost.isPresent()
                            ? CompletableFuture.<Renewal>completedFuture(new Renewal.Gone(lost.get()))
                            : revokeAllBut(lease).<Renewal>thenApply(done -> new Renewal.Extended(time)));
        });
    }

    /** Returns empty if the key now belongs to the lease, and otherwise why the lock is lost. */
    private CompletableFuture<Optional<String>> moveTo(long lease, String note) {
        long expected = changedAt;
        return session.calls()
                .call("lease", () -> etcd.move(key, createdAt, expected, lease, note))
                .thenCompose(reply -> {
                    List<KeyValue> found = reply.getGetResponses().get(0).getKvs();
                    Optional<String> lost = EtcdRenewals.whyLost(createdAt, found);
                    if (lost.isPresent()) {
                        return CompletableFuture.completedFuture(lost);
                    }
                    changedAt = found.get(0).getModRevision();
                    return found.get(0).getLease() == lease
                            ? CompletableFuture.completedFuture(lost)
                            : moveTo(lease, note); // an earlier move had taken effect without an answer
                });
    }

    /** The new lease has expired on the way. This says nothing about the key, or about the client's shared lease. */
    private static <T> CompletableFuture<T> tooLate(Throwable failure) {
        return CompletableFuture.failedFuture(
                EtcdFailures.isLeaseGone(failure)
                        ? new BackendUnreachableException("etcd did not answer before the new lease ended", null)
                        : failure);
    }

    /** Deletes the key and its leases. May be retried at any time. */
    CompletableFuture<Void> release() {
        return session.calls()
                .call("release", () -> etcd.delete(key, createdAt))
                .thenCompose(reply -> revoke(List.copyOf(leases)));
    }

    private CompletableFuture<Void> revokeAllBut(long current) {
        return revoke(leases.stream().filter(lease -> lease != current).toList());
    }

    /** Never fails, because these leases block nothing. A failed revocation is retried with the next one. */
    private CompletableFuture<Void> revoke(List<Long> unused) {
        return CompletableFuture.allOf(unused.stream()
                .map(lease -> session.revoke(lease).handle((done, failure) -> failure == null && leases.remove(lease)))
                .toArray(CompletableFuture<?>[]::new));
    }
}
