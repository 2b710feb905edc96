package io.coordkit.lock.redis;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.lock.LockGuarantee;
import io.coordkit.lock.LockGuarantees;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.ClientNames;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.ReadWriteBackend;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.redis.internal.AcknowledgedCalls;
import io.coordkit.redis.internal.AcknowledgedCalls.Result;
import io.coordkit.redis.internal.ArrivalOrder;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisScript;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Provides locks that are stored on one Redis server or in a Redis cluster. Thread-safe. */
final class RedisLockBackend implements LockBackend {
    private static final int MAX_SKIPPED = 1000;
    private static final int MAX_SKIPPED_UNSURE = 8;
    private static final ArrivalOrder ARRIVALS = new ArrivalOrder(RedisKeys.ALL, RedisKeys.ALL_ARRIVALS);
    private static final Map<LockGuarantee, String> PROMISED = Map.of(
            LockGuarantee.FENCED,
            "after a failover, if the new primary's clock lags by less than the failover took",
            LockGuarantee.FENCED_AFTER_DATA_LOSS,
            "if the server's clock is not behind where it was before the restart",
            LockGuarantee.READ_WRITE,
            "unless the server's clock is set forward, or a lock is not reclaimed after a restart or failover");

    private final RedisConnection redis;
    private final Runnable onClose;
    private final ReplicaAcks acks;
    private final RedisScript request;
    private final RedisScript renew;
    private final RedisScript acknowledgedKeep;
    private final RedisScript keep = RedisScript.load(RedisLockBackend.class, "keep");
    private final RedisScript abandon = ArrivalOrder.FUNCTIONS.followedBy(
            RedisScript.load(RedisLockBackend.class, "term", "next-grant", "abandon"));
    private final String client = ClientNames.next();
    private final AtomicLong candidates = new AtomicLong();
    private final RedisWakeups wakeups;
    private final RedisReleases releases;
    private final RedisHandOvers handOvers = new RedisHandOvers();
    private final RedisTerms terms;
    private final RedisRenewals renewals;
    private final RedisWatch watch;
    private final RedisReadWriteLocks readWrite;
    private final Executor scans = Threads.ofOpener().perTask("coordkit-redis-scan");
    private final LockGuarantees guarantees;
    private final int maxSkipped;

    private RedisLockBackend(RedisConnection redis, Runnable onClose, ReplicaAcks acks, RedisTerms terms) {
        this.redis = redis;
        this.onClose = onClose;
        this.acks = acks;
        this.terms = terms;
        this.renewals = new RedisRenewals(acks, terms);
        this.watch = new RedisWatch(redis, terms, renewals::reclaim);
        this.request = ArrivalOrder.FUNCTIONS.followedBy(acks.load("term", "next-grant", "request"));
        this.renew = acks.load("term", "reclaim", "renew");
        this.acknowledgedKeep = acks.load("keep");
        this.readWrite = new RedisReadWriteLocks(this, acks);
        this.wakeups = new RedisWakeups(redis, client);
        this.releases = new RedisReleases(redis.keepsOrder(), this::abandon);
        boolean exact = redis.subscribesAtPrimaries();
        this.maxSkipped = exact ? MAX_SKIPPED : MAX_SKIPPED_UNSURE;
        Map<LockGuarantee, String> promised = new EnumMap<>(PROMISED);
        // In a cluster, a client subscribes to a channel per bucket, and each new subscription wakes its waiters.
        if (exact && !redis.isCluster()) {
            promised.put(LockGuarantee.WAKES_ONE, "unless a client subscribes again, which wakes all its waiters");
        }
        this.guarantees = new LockGuarantees("redis", promised);
    }

    static RedisLockBackend over(RedisConnection redis, Runnable onClose, RedisPolicy policy) {
        return over(redis, onClose, policy, () -> AcknowledgedCalls.REPLICA_TIMEOUT);
    }

    /** Checks the Redis servers, waits for the end of a grace period, and returns a backend on this connection. */
    static RedisLockBackend over(
            RedisConnection redis, Runnable onClose, RedisPolicy policy, Supplier<Duration> replicaTimeout) {
        boolean mayWrite = RedisServerCheck.require(redis, policy.evictionAllowed());
        ReplicaAcks acks = new ReplicaAcks(redis, policy.replicaAcks(), replicaTimeout);
        try {
            acks.checkServer();
            RedisTerms terms = new RedisTerms(policy, RedisServerCheck.hasOneShard(redis));
            RedisLockBackend backend = new RedisLockBackend(redis, onClose, acks, terms);
            if (mayWrite && policy.watches()) {
                backend.watch.start();
            }
            return backend;
        } catch (RuntimeException e) {
            acks.close();
            throw e;
        }
    }

    @Override
    public LockGuarantees guarantees() {
        return guarantees;
    }

    @Override
    public Candidacy stand(String name, Duration ttl, Runnable wake) {
        return new RedisMutexRequest(this, name, ttl, wake);
    }

    /** See {@link RedisKeys} for the last character. */
    String nextCandidate() {
        return client + ":" + candidates.incrementAndGet() + "+";
    }

    RedisScript renewal() {
        return renew;
    }

    /** Runs a script. If it fails, the result is a {@link BackendUnreachableException}. */
    CompletionStage<List<Object>> run(RedisScript script, List<String> keys, List<String> arguments) {
        return script.run(redis, keys, arguments);
    }

    ReplicaAcks acks() {
        return acks;
    }

    RedisTerms terms() {
        return terms;
    }

    RedisRenewals renewals() {
        return renewals;
    }

    RedisWakeups wakeups() {
        return wakeups;
    }

    RedisHandOvers handOvers() {
        return handOvers;
    }

    CompletionStage<Result> request(RedisKeys keys, List<String> arguments) {
        List<String> all = List.of(keys.lock(), keys.highWater(), keys.queue(), keys.arrivals(), terms.markerOf(keys));
        return handOvers.after(keys.lock(), () -> ARRIVALS.explainRefusal(redis, acks.run(request, all, arguments)));
    }

    /**
     * Sets the lease of a mutex, unless Redis has already carried out a call with this number or a higher one.
     *
     * @param holder the ID of the lock request and its grant
     * @param prolongs whether a failover that loses this call could end the lock too early
     */
    CompletionStage<Renewal> keep(RedisKeys keys, String holder, long number, Duration time, boolean prolongs) {
        String millis = Long.toString(Math.max(1, time.toMillis()));
        List<String> lock = List.of(keys.lock());
        List<String> arguments = List.of(holder, Long.toString(number), millis);
        return prolongs
                ? acks.run(acknowledgedKeep, lock, arguments)
                        .thenApply(result -> RedisRenewals.renewal(result, 0, time))
                : run(keep, lock, arguments).thenApply(reply -> RedisRenewals.renewal(reply.get(0), time));
    }

    /**
     * @param maybeQueued whether the request may be in the queue
     * @param knewGrant whether the request had received the information that it holds the lock
     */
    CompletionStage<Void> release(RedisKeys keys, String id, boolean maybeQueued, boolean knewGrant) {
        return releases.release(keys, id, maybeQueued, knewGrant);
    }

    /** Releases the lock if the given lock request still holds it, and wakes the next waiter. */
    CompletionStage<List<Object>> abandon(RedisKeys keys, String candidate) {
        return abandon(List.of(new RedisReleases.Release(keys, candidate, false, true, new CompletableFuture<>())));
    }

    private CompletionStage<List<Object>> abandon(List<RedisReleases.Release> batch) {
        List<String> keys = new ArrayList<>();
        List<String> arguments = new ArrayList<>();
        RedisKeys bucket = batch.get(0).keys();
        RedisTerms.Term term = terms.of(bucket);
        boolean mayGive = term.graceLeft().isZero();
        arguments.add(wakeups.channelPrefix(bucket));
        arguments.add(Integer.toString(maxSkipped));
        for (RedisReleases.Release release : batch) {
            keys.add(release.keys().lock());
            keys.add(release.keys().queue());
            keys.add(release.keys().arrivals());
            arguments.add(release.candidate());
            arguments.add(release.maybeQueued() ? "1" : "0");
            arguments.add(mayGive && release.knewGrant() ? "1" : "0");
        }
        keys.add(bucket.highWater());
        keys.add(terms.markerOf(bucket));
        arguments.add(term.id());
        return ARRIVALS.explainRefusal(redis, run(abandon, keys, arguments)).thenApply(wakeups::checkRights);
    }

    /** Requests that wait for replicas have their own connection, and could overtake a release. */
    @Override
    public boolean keepsOrder() {
        return redis.keepsOrder() && !acks.areRequired();
    }

    @Override
    public Optional<ReadWriteBackend> readWrite() {
        return Optional.of(readWrite);
    }

    @Override
    public Optional<AdminBackend> admin() {
        return Optional.of(new RedisAdmin(this, readWrite, redis, scans));
    }

    @Override
    public List<CompletionStage<Renewal>> renew(List<Candidacy> due) {
        return renewals.renew(due.stream().map(RedisRequest.class::cast).toList());
    }

    @Override
    public void close() {
        watch.close();
        wakeups.close();
        acks.close();
        onClose.run();
    }
}
