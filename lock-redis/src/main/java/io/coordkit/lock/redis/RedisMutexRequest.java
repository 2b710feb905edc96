package io.coordkit.lock.redis;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.redis.internal.AcknowledgedCalls.Result;
import io.coordkit.redis.internal.RedisFailure;
import io.coordkit.redis.internal.RedisScript;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A request for a mutex on Redis. The lock client never calls its methods at the same time.
 *
 * <p>When the holder releases the mutex, the script gives it to the first waiting request and publishes a message. So
 * the waiter has the lock as soon as it receives the message, without another call to Redis. The waiter may be dead.
 * Therefore the lock is given only for the time until the waiter's entry in the queue would have expired. Dead waiters
 * delay the others by at most one TTL in total. If replicas must acknowledge grants, the message only wakes the waiter,
 * whose next call confirms the grant.
 */
final class RedisMutexRequest extends RedisRequest {
    private volatile boolean maybeQueued;
    /** Whether the user may not use a key of this lock. Redis would then refuse the release too. */
    private volatile boolean forbidden;
    /** The number of the latest call that has set the lease. Guarded by {@code this}. */
    private long leaseCalls;
    /** The end of the lease that was set last, by {@link System#nanoTime}. Guarded by {@code this}. */
    private OptionalLong leaseEnd = OptionalLong.empty();
    /** The term of the first call. A message with a grant counts only until another primary may have answered. */
    private volatile String firstTerm = "";

    /** The earliest end of the lease, by {@link System#nanoTime}, even if a failover loses calls of {@link #keepFor}. */
    private volatile OptionalLong safeUntil = OptionalLong.empty();

    /** When the latest request was sent, by {@link System#nanoTime}. */
    private volatile long askedAt;

    private volatile boolean behindOthers;
    /** Whether this request has ever waited for another client. */
    private volatile boolean contended;
    /** The grant (the number for the fencing token) with which a release has given the lock to this request, or 0. */
    private final AtomicLong given = new AtomicLong();
    /**
     * The grant of the lock's holder at the time when this request was queued. If a message has a lower grant, it is
     * out of date.
     */
    private volatile long holdersGrant;
    /**
     * Until this time, the request is certainly in the queue. If it gets the lock from another holder, it keeps the
     * lock until this time. A value of {@link System#nanoTime}.
     */
    private volatile long queuedUntil = System.nanoTime();

    RedisMutexRequest(RedisLockBackend backend, String name, Duration ttl, Runnable wake) {
        super(backend, name, ttl, wake);
    }

    @Override
    RedisScript renewal() {
        return backend.renewal();
    }

    @Override
    List<String> renewalKeys() {
        return List.of(keys().lock());
    }

    /**
     * Stores the grant from a message. {@link #request} checks whether it is still valid, because the message may be
     * late and other clients may have had the lock since.
     */
    @Override
    void given(long grant) {
        given.accumulateAndGet(grant, Math::max);
        wake();
    }

    @Override
    public CompletionStage<Answer> request() {
        long grant = given.getAndSet(0);
        Duration left = Duration.ofNanos(queuedUntil - System.nanoTime());
        // The remaining time must be long enough for a renewal, even if Redis is unavailable for a moment.
        if (grant > holdersGrant
                && left.compareTo(ttl().dividedBy(2)) > 0
                && !backend.acks().areRequired()
                && firstTerm.equals(backend.terms().of(keys()).id())) {
            backend.wakeups().remove(this);
            maybeQueued = false; // the release that gave the lock has removed this request from the queue
            return CompletableFuture.completedStage(granted(grant, left, firstTerm));
        }
        return ask(true);
    }

    @Override
    public CompletionStage<Answer> requestOnce() {
        return ask(false);
    }

    private CompletionStage<Answer> ask(boolean waits) {
        String wasQueued = maybeQueued ? "1" : "0";
        maybeQueued |= waits;
        forgetLease();
        long sentAt = System.nanoTime();
        askedAt = sentAt;
        String stay = Long.toString(waits ? ttl().toMillis() : 0);
        return runRequest(
                waits,
                term -> {
                    firstTerm = firstTerm.isEmpty() ? term : firstTerm;
                    return backend.request(
                                    keys(), List.of(id(), Long.toString(ttl().toMillis()), wasQueued, stay, term))
                            .exceptionallyCompose(this::failed);
                },
                (reply, term) -> {
                    behindOthers = reply.size() > 2 && number(reply, 4) == 1;
                    if (behindOthers) {
                        contended = true;
                    }
                    if (reply.size() > 2) {
                        holdersGrant = number(reply, 2);
                        // One per cent less, because the server's clock may run faster than this machine's.
                        queuedUntil =
                                sentAt + Duration.ofMillis(number(reply, 3)).toNanos() / 100 * 99;
                    }
                    return answer(reply, term);
                });
    }

    private synchronized void forgetLease() {
        safeUntil = OptionalLong.empty();
        leaseEnd = OptionalLong.empty();
    }

    /** Ends the wait at once if the user lacks the right to a key, because every retry would fail too. */
    private CompletionStage<Result> failed(Throwable failure) {
        String reason = RedisFailure.reason(failure);
        forbidden = RedisFailure.isRefusedKey(reason);
        return CompletableFuture.failedStage(forbidden ? new ConfigurationException(reason, failure) : failure);
    }

    @Override
    long grantOfOwnHolder(List<Object> reply) {
        return reply.size() > 2 && number(reply, 4) == 0 ? number(reply, 2) : 0;
    }

    /** If this client is the holder, it may have begun to release the lock. */
    @Override
    public boolean isBehindOthers() {
        return behindOthers;
    }

    private static long number(List<Object> reply, int index) {
        return Long.parseLong(String.valueOf(reply.get(index)));
    }

    /** Notes the end of the lease, because a reclaim must set it again. */
    @Override
    public synchronized boolean keepAsGranted() {
        leaseEnd = OptionalLong.of(askedAt + ttl().toNanos());
        safeUntil = leaseEnd;
        return true;
    }

    /** Shortening a lease does not wait for replicas, because that is how a lease with a minimum time is released. */
    @Override
    public CompletionStage<Renewal> keepFor(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        OptionalLong safe = safeUntil;
        boolean prolongs = safe.isEmpty() || end - safe.getAsLong() > 0;
        if (!prolongs) {
            safeUntil = OptionalLong.of(end);
        }
        long number;
        synchronized (this) {
            leaseEnd = OptionalLong.of(end);
            number = ++leaseCalls;
        }
        return backend.keep(keys(), holder(), number, time, prolongs)
                .thenCompose(answer -> unlessReclaimed(answer, time))
                .thenApply(renewal -> {
                    safeUntil = OptionalLong.of(end);
                    return renewal;
                });
    }

    @Override
    public CompletionStage<Renewal> keepAfterRelease(Duration time) {
        backend.renewals().release(this);
        return keepFor(time);
    }

    /** A call may be the first to reach a new primary. So a lock counts as lost only if it cannot be reclaimed. */
    private CompletionStage<Renewal> unlessReclaimed(Renewal answer, Duration time) {
        if (answer instanceof Renewal.Extended) {
            return CompletableFuture.completedStage(answer);
        }
        return backend.renewals()
                .renew(List.of(this))
                .get(0)
                .thenApply(reclaim -> reclaim instanceof Renewal.Extended ? new Renewal.Extended(time) : reclaim);
    }

    /**
     * Sets the lease again, because the new primary may lack it or its latest change. The reclaim itself carries only the
     * TTL, so that a late copy cannot block the lock for a whole lease.
     */
    @Override
    CompletionStage<Renewal> renewedIn(String current, Renewal renewal) {
        long number;
        Duration rest;
        synchronized (this) {
            if (leaseEnd.isEmpty()) {
                return super.renewedIn(current, renewal);
            }
            number = ++leaseCalls;
            rest = Duration.ofNanos(leaseEnd.getAsLong() - System.nanoTime()).plusMillis(1);
        }
        return backend.keep(keys(), holder(), number, rest, true).thenCompose(kept -> super.renewedIn(current, kept));
    }

    /** Calls of {@link #keepFor} are numbered from 1, so a call with the number 0 only reads. */
    @Override
    public CompletionStage<Optional<String>> poll() {
        return backend.keep(keys(), holder(), 0, ttl(), false)
                .thenCompose(answer -> unlessReclaimed(answer, ttl()))
                .thenApply(
                        answer -> answer instanceof Renewal.Gone gone ? Optional.of(gone.reason()) : Optional.empty());
    }

    @Override
    CompletionStage<Void> release() {
        if (forbidden) { // its release would also fail the others that are sent in the same call
            return CompletableFuture.completedStage(null);
        }
        CompletionStage<Void> release = backend.release(keys(), id(), maybeQueued, isGranted());
        if (isGranted() && contended) {
            backend.handOvers().add(keys().lock(), release);
        }
        return release;
    }
}
