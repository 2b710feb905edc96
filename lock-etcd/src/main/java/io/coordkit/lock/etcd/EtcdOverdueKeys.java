package io.coordkit.lock.etcd;

import io.coordkit.internal.concurrent.SharedTimer;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.options.LeaseOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the key of a mutex whose {@link EtcdOwnLease} should have ended. After each restart or election, etcd begins
 * the countdown of all leases again. The holder's client deletes its key in time, but only if it still runs. So the
 * clients that find the lock busy do it too. etcd tells no time of day, which leaves them two ways:
 *
 * <ul>
 *   <li>The client asks etcd how long the lease has left, and measures that time with its own monotonic clock. etcd's
 *       countdown never ends before the holder's, so this is safe whatever the wall clocks say. But it helps only if
 *       the client has asked before the election.
 *   <li>After an election, the client compares the {@link EtcdMinimumNote} of a released lock with its wall clock.
 *       Nobody holds that lock. So a wrong clock can shorten the minimum time, but cannot cause two holders.
 * </ul>
 *
 * <p>A deletion names the revision at which the key was last changed, so it has no effect after an extension, however
 * late it arrives. Thread-safe.
 */
final class EtcdOverdueKeys {
    /** The time for a new holder to move its key to its lease, and the pause after a failure. */
    private static final Duration SOON = Duration.ofSeconds(1);
    /** Limits the memory. Further locks are left to etcd's countdown. */
    private static final int MAX_ALARMS = 10_000;

    private final EtcdLockCalls calls = EtcdLockCalls.within(Duration.ofSeconds(8));
    private final EtcdTransactions etcd;
    private final EtcdAdminTransactions queries;
    private final Lease leases;
    private final InstantSource wallClock;
    private final Map<Object, Future<?>> alarms = new HashMap<>();
    private boolean closed;

    /** One state of a key. Its name tells it from the keys of an etcd that was rebuilt with the same revisions. */
    private record Version(ByteSequence key, long changedAt) {
        static Version of(KeyValue key) {
            return new Version(key.getKey(), key.getModRevision());
        }
    }

    EtcdOverdueKeys(Client client, EtcdTransactions etcd, InstantSource wallClock) {
        this.etcd = etcd;
        this.queries = new EtcdAdminTransactions(client.getKVClient());
        this.leases = client.getLeaseClient();
        this.wallClock = wallClock;
    }

    /** Deletes this key of a queue if it is overdue, or arranges that for later. Returns whether it may be gone now. */
    CompletableFuture<Boolean> check(ByteSequence key) {
        return check(key, null);
    }

    /** Checks the holder of a mutex in a moment, for a caller that does not wait. Its key may have no lease yet. */
    void checkSoon(String queue) {
        setAlarm(queue, SOON, () -> {
            var _ = calls.call("lock query", () -> queries.first(EtcdLayout.bytes(queue)))
                    .thenCompose(reply -> examine(reply, null));
        });
    }

    /** @param over a version of the key whose time is known to be over */
    private CompletableFuture<Boolean> check(ByteSequence key, @Nullable Version over) {
        return calls.call("lock query", () -> etcd.get(key)).thenCompose(reply -> examine(reply, over));
    }

    private CompletableFuture<Boolean> examine(GetResponse reply, @Nullable Version over) {
        if (reply.getKvs().isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        KeyValue key = reply.getKvs().get(0);
        if (key.getLease() == EtcdLayout.leaseOf(key.getKey())) { // its client keeps this lease alive
            return CompletableFuture.completedFuture(false);
        }
        Version version = Version.of(key);
        Optional<Duration> restOfMinimum = EtcdMinimumNote.of(key)
                .filter(note -> note.term() != reply.getHeader().getRaftTerm())
                .map(note -> Duration.between(wallClock.instant(), note.end()));
        if (version.equals(over) || restOfMinimum.filter(Duration::isNegative).isPresent()) {
            return calls.call("release", () -> etcd.deleteUnchanged(version.key(), version.changedAt()))
                    .thenApply(deleted -> true);
        }
        if (!hasAlarm(version)) {
            measure(version, key.getLease(), restOfMinimum);
        }
        return CompletableFuture.completedFuture(false);
    }

    private void measure(Version version, long lease, Optional<Duration> restOfMinimum) {
        var _ = calls.call("lease query", () -> leases.timeToLive(lease, LeaseOption.DEFAULT))
                .thenAccept(reply -> {
                    if (reply.getTTL() >= 0) { // etcd rounds down, and says -1 for a lease that it does not know
                        Duration left = Duration.ofSeconds(Math.min(reply.getTTL() + 1, reply.getGrantedTTL()));
                        Duration delay = restOfMinimum
                                .filter(rest -> rest.compareTo(left) < 0)
                                .orElse(left);
                        retryAfter(version, delay, () -> check(version.key(), version));
                    }
                });
    }

    /** Repeats the failed release of a key until it succeeds. The lock client gives up at the end of the lease. */
    void releaseLater(EtcdQueueEntry entry) {
        retryAfter(entry, SOON, entry::remove);
    }

    private void retryAfter(Object subject, Duration delay, Supplier<CompletableFuture<?>> deletion) {
        setAlarm(subject, delay, () -> {
            var _ = deletion.get().whenComplete((done, failure) -> {
                if (failure != null) {
                    retryAfter(subject, SOON, deletion);
                }
            });
        });
    }

    private synchronized boolean hasAlarm(Object subject) {
        return alarms.containsKey(subject);
    }

    /** Does nothing if the subject has an alarm already. */
    private synchronized void setAlarm(Object subject, Duration delay, Runnable task) {
        if (!closed && alarms.size() < MAX_ALARMS && !hasAlarm(subject)) {
            alarms.put(subject, SharedTimer.cancellable(delay, () -> {
                forget(subject);
                task.run();
            }));
        }
    }

    private synchronized void forget(Object subject) {
        alarms.remove(subject);
    }

    synchronized void close() {
        closed = true;
        alarms.values().forEach(alarm -> alarm.cancel(false));
        alarms.clear();
    }
}
