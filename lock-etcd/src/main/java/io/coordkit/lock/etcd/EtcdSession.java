package io.coordkit.lock.etcd;

import io.coordkit.etcd.internal.EtcdCalls;
import io.coordkit.etcd.internal.EtcdFailures;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.lease.LeaseGrantResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A lease in etcd. All lock requests of a client with the same TTL in whole seconds share it. A session has no timer of its own. Each
 * request and each renewal also keeps the lease alive, with at most one keep-alive call per quarter of the TTL. When
 * there are no more requests and renewals, the lease expires.
 *
 * <p>The session reports how long the lease is certainly valid. This time counts from the moment when the last
 * confirmed keep-alive was sent. It is never longer than the requested TTL, although etcd raises a TTL to its minimum.
 *
 * <p>Thread-safe.
 */
final class EtcdSession {
    private static final int KEEP_ALIVES_PER_TTL = 4;
    private static final Duration INBOX_IDLE_TIME = Duration.ofSeconds(4);
    /**
     * The value of {@link #entries} after the lease was revoked. The value is so low that it stays negative even if
     * entries are added later.
     */
    private static final int REVOKED = Integer.MIN_VALUE / 2;

    private final Lease leases;
    private final EtcdGroupCommit queues;
    private final EtcdInbox inbox;
    private final Duration ttl;
    private final LongSupplier ticker;
    private final EtcdLockCalls calls;
    private final EtcdStrayKeys strayKeys;
    private final CompletableFuture<Long> lease = new CompletableFuture<>();
    private final AtomicReference<@Nullable CompletableFuture<Void>> inFlight = new AtomicReference<>();
    private final AtomicLong confirmedAt = new AtomicLong();
    private final EtcdEntryNumbers numbers = new EtcdEntryNumbers();
    private final AtomicInteger entries = new AtomicInteger();
    private final Set<EtcdQueueEntry> unconfirmedRemovals = ConcurrentHashMap.newKeySet();
    private volatile boolean gone;
    private volatile boolean retired;

    EtcdSession(Client client, EtcdTransactions transactions, Duration ttl, LongSupplier ticker) {
        this.leases = client.getLeaseClient();
        this.queues = new EtcdGroupCommit(transactions);
        this.inbox = new EtcdInbox(client.getWatchClient(), transactions.layout(), INBOX_IDLE_TIME);
        this.ttl = ttl;
        this.ticker = ticker;
        this.calls = EtcdLockCalls.within(ttl);
        this.strayKeys = new EtcdStrayKeys(transactions, leases, calls);
        confirmedAt.set(ticker.getAsLong());
    }

    /** Requests the lease from etcd. Call this method once, before all others. */
    void open() {
        var _ = calls.call("lease", () -> {
                    long sentAt = ticker.getAsLong();
                    return leases.grant(seconds(ttl), calls.limit().toMillis(), TimeUnit.MILLISECONDS)
                            .thenApply(reply -> {
                                confirmed(sentAt);
                                return reply.getID();
                            });
                })
                .whenComplete((id, failure) -> {
                    if (failure == null) {
                        lease.complete(id);
                    } else {
                        gone = true;
                        lease.completeExceptionally(failure);
                    }
                });
    }

    EtcdLockCalls calls() {
        return calls;
    }

    /** The changes of mutex queues under this lease. */
    EtcdGroupCommit queues() {
        return queues;
    }

    EtcdInbox inbox() {
        return inbox;
    }

    /** The ID of the lease. Completes when etcd has granted the lease. */
    CompletableFuture<Long> lease() {
        return lease;
    }

    /** Whether this session has the lease with the given ID. */
    boolean has(long id) {
        return lease.isDone() && !lease.isCompletedExceptionally() && lease.join() == id;
    }

    /**
     * Requests another lease, which is independent of this session. etcd deletes its keys after the given time. Leases
     * from answers that come too late are revoked.
     */
    CompletableFuture<LeaseGrantResponse> grant(Duration time) {
        Queue<CompletableFuture<LeaseGrantResponse>> attempts = new ConcurrentLinkedQueue<>();
        return calls.call("lease", () -> {
                    CompletableFuture<LeaseGrantResponse> attempt = leases.grant(seconds(time));
                    attempts.add(attempt);
                    return attempt;
                })
                .whenComplete((chosen, failure) -> attempts.forEach(attempt -> {
                    var _ = attempt.thenCompose(reply ->
                            reply.equals(chosen) ? CompletableFuture.completedFuture(null) : revoke(reply.getID()));
                }));
    }

    /** Ends a lease from {@link #grant} and deletes its keys. Does nothing if the lease has ended already. */
    CompletableFuture<Void> revoke(long id) {
        return EtcdLockCalls.unlessLeaseGone(calls.callOnce("release", () -> leases.revoke(id)));
    }

    static long seconds(Duration time) {
        return time.plusSeconds(1).minusNanos(1).toSeconds();
    }

    /** The numbers of this session's queue entries. */
    EtcdEntryNumbers numbers() {
        return numbers;
    }

    EtcdStrayKeys strayKeys() {
        return strayKeys;
    }

    /** Whether the lease is known not to exist in etcd any more. */
    boolean isGone() {
        return gone || entries.get() < 0;
    }

    /** Whether new queue entries may use the lease. */
    boolean isOpen() {
        return !isGone()
                && !retired
                && (!lease.isDone() || validFor(ticker.getAsLong()).compareTo(Duration.ZERO) > 0);
    }

    /**
     * Whether the backend can forget this session. This is the case if the lease does not exist any more, or if it has
     * no entries and accepts no new ones.
     */
    boolean isOver() {
        return isGone() || (entries.get() == 0 && !isOpen());
    }

    /** Accepts no new entries from now on. Existing entries still use the lease. */
    void retire() {
        retired = true;
    }

    void markGone() {
        gone = true;
    }

    /** How long the lease certainly exists, counted from {@code from}. Zero or less if its existence is not certain. */
    Duration validFor(long from) {
        return Duration.ofNanos(Math.min(ttl.toNanos(), confirmedAt.get() + ttl.toNanos() - from));
    }

    /**
     * Keeps the lease alive. Completes when etcd has confirmed a keep-alive that was sent within the last quarter of
     * the TTL.
     */
    CompletableFuture<Void> refresh() {
        if (isGone()) {
            return CompletableFuture.failedFuture(new EtcdFailures.LeaseGone(null));
        }
        if (!lease.isDone()) {
            return lease.thenAccept(id -> {});
        }
        if (ticker.getAsLong() - confirmedAt.get() < ttl.toNanos() / KEEP_ALIVES_PER_TTL) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> mine = new CompletableFuture<>();
        CompletableFuture<Void> others = inFlight.compareAndExchange(null, mine);
        if (others != null) {
            return others;
        }
        var _ = lease.thenCompose(id -> calls.call("keep-alive", () -> keepAlive(id)))
                .whenComplete((reply, failure) -> {
                    inFlight.set(null);
                    if (failure == null) {
                        mine.complete(null);
                        retryRemovals();
                        strayKeys.sweep(lease.join());
                    } else {
                        gone |= EtcdFailures.isLeaseGone(failure);
                        mine.completeExceptionally(failure);
                    }
                });
        return mine;
    }

    private CompletableFuture<LeaseKeepAliveResponse> keepAlive(long id) {
        long sentAt = ticker.getAsLong();
        return leases.keepAliveOnce(id).thenApply(reply -> {
            confirmed(sentAt);
            return reply;
        });
    }

    private void confirmed(long sentAt) {
        confirmedAt.accumulateAndGet(sentAt, (before, sent) -> sent - before > 0 ? sent : before);
    }

    void added() {
        entries.incrementAndGet();
    }

    void removed() {
        if (entries.decrementAndGet() == 0 && retired) {
            var _ = close();
        }
    }

    /**
     * Registers an entry whose removal etcd has not confirmed. The removal is retried after the next keep-alive.
     * Otherwise the key of this entry would exist as long as the shared lease.
     */
    void retryRemoval(EtcdQueueEntry entry) {
        unconfirmedRemovals.add(entry);
    }

    private void retryRemovals() {
        unconfirmedRemovals.removeIf(entry -> {
            var _ = entry.remove();
            return true;
        });
    }

    /**
     * Revokes the lease if it has no entries. Otherwise lets it expire, because a revocation would release locks whose
     * holders may still be working.
     */
    CompletableFuture<Void> close() {
        retired = true;
        inbox.close();
        if (gone || !lease.isDone() || !entries.compareAndSet(0, REVOKED)) {
            return CompletableFuture.completedFuture(null);
        }
        return lease.thenCompose(id -> EtcdCalls.send(() -> leases.revoke(id))).thenAccept(reply -> {});
    }
}
