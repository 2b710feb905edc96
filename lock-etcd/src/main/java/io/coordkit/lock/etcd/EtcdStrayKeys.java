package io.coordkit.lock.etcd;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.options.LeaseOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Deletes keys of a shared lease that belong to no queue entry. Such a key appears if a put that etcd has answered
 * arrives a second time, after the release. A proxy that repeats calls can cause this. The key would block its lock as
 * long as other entries keep the lease alive.
 *
 * <p>Each entry claims its key first. A key that is being deleted here is claimed too, until etcd has acknowledged the
 * deletion. So no entry can adopt the key and then lose it by a late deletion. Thread-safe.
 */
final class EtcdStrayKeys {
    private static final LeaseOption WITH_KEYS =
            LeaseOption.builder().withAttachedKeys().build();

    private final EtcdTransactions etcd;
    private final Lease leases;
    private final EtcdLockCalls calls;
    private final Map<Claim, Owner> claims = new ConcurrentHashMap<>();
    private final AtomicBoolean sweeping = new AtomicBoolean();
    private volatile boolean anyReleased;

    EtcdStrayKeys(EtcdTransactions etcd, Lease leases, EtcdLockCalls calls) {
        this.etcd = etcd;
        this.leases = leases;
        this.calls = calls;
    }

    private record Claim(String name, long number) {}

    private enum Owner {
        ENTRY,
        SWEEP
    }

    /** Claims a key for an entry. Returns false if the entry must take another number. */
    boolean claim(String name, long number) {
        return claims.putIfAbsent(new Claim(name, number), Owner.ENTRY) == null;
    }

    /** Ends the claim of an entry, after its key was deleted or has moved to another lease. */
    void release(String name, long number) {
        anyReleased = true;
        claims.remove(new Claim(name, number), Owner.ENTRY);
    }

    /** Looks for stray keys in the background, and deletes them. After a failure, the next call tries again. */
    void sweep(long lease) {
        if (anyReleased && sweeping.compareAndSet(false, true)) {
            var _ = calls.call("lease query", () -> leases.timeToLive(lease, WITH_KEYS))
                    .thenCompose(reply -> CompletableFuture.allOf(reply.getKeys().stream()
                            .filter(etcd.layout()::isCandidate)
                            .map(key -> deleteUnlessClaimed(key, lease))
                            .toArray(CompletableFuture<?>[]::new)))
                    .whenComplete((done, failure) -> sweeping.set(false));
        }
    }

    private CompletableFuture<Void> deleteUnlessClaimed(ByteSequence key, long lease) {
        Claim claim = new Claim(etcd.layout().nameOf(key), EtcdLayout.numberOf(key));
        if (claims.putIfAbsent(claim, Owner.SWEEP) == Owner.ENTRY) {
            return CompletableFuture.completedFuture(null);
        }
        return calls.call("lock query", () -> etcd.read(List.of(key)))
                .thenCompose(reply -> CompletableFuture.allOf(reply.get(0).getKvs().stream()
                        .filter(found -> found.getLease() == lease)
                        .map(found -> calls.call("release", () -> etcd.delete(key, found.getCreateRevision())))
                        .toArray(CompletableFuture<?>[]::new)))
                .thenRun(() -> claims.remove(claim));
    }
}
