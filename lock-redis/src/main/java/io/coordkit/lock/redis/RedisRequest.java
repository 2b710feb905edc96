package io.coordkit.lock.redis;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.redis.internal.AcknowledgedCalls.Result;
import io.coordkit.redis.internal.RedisScript;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The common part of requests for mutexes and for read-write locks on Redis. Thread-safe. */
abstract class RedisRequest implements Candidacy {
    private static final int OTHER_TERM = -1;

    final RedisLockBackend backend;
    private final RedisKeys keys;
    private final Duration ttl;
    private final Runnable wake;

    private volatile String id;
    /** Whether Redis may hold a grant for this ID that the replicas have not acknowledged. */
    private volatile boolean mustRelease;

    /** False while each call was a try that Redis has refused. Such a try leaves nothing to release. */
    private volatile boolean mayBeStored;

    /** The grant of the latest answer, or 0 if that answer was not a grant. */
    private volatile long grant;

    /** The latest term in which Redis is known to have had the lock; see {@link RedisTerms}. */
    private volatile String term = "";

    private volatile Optional<String> loss = Optional.empty();
    private volatile boolean ended;

    RedisRequest(RedisLockBackend backend, String name, Duration ttl, Runnable wake) {
        this.backend = backend;
        this.keys = RedisKeys.of(name);
        this.id = backend.nextCandidate();
        this.ttl = ttl;
        this.wake = wake;
    }

    final RedisKeys keys() {
        return keys;
    }

    final String id() {
        return id;
    }

    /**
     * The ID and the grant. Calls that keep a lock name both, because a late copy of the request can get another grant
     * after the lock was lost.
     */
    String holder() {
        return id + " " + grant;
    }

    final boolean isGranted() {
        return grant != 0;
    }

    /** Records a grant, and returns the answer for it. */
    final Answer granted(long number, Duration validFor, String inTerm) {
        grant = number;
        term = inTerm;
        loss = Optional.empty();
        backend.renewals().add(this);
        return new Answer.Granted(number, validFor);
    }

    private void forgetGrant() {
        if (isGranted()) {
            backend.renewals().remove(this);
            grant = 0;
        }
    }

    final String term() {
        return term;
    }

    /** Called when Redis has renewed or reclaimed the lock. Returns the result for the lock client. */
    CompletionStage<Renewal> renewedIn(String current, Renewal renewal) {
        term = current;
        return CompletableFuture.completedStage(renewal);
    }

    /** Tells the holder that its lock could not be reclaimed. */
    final void lost(String reason) {
        loss = Optional.of(reason);
        wake();
    }

    @Override
    public final Optional<String> knownLoss() {
        return loss;
    }

    @Override
    public final CompletionStage<Void> abandon() {
        ended = true;
        return leave();
    }

    private CompletionStage<Void> leave() {
        backend.wakeups().remove(this);
        backend.renewals().remove(this);
        return mayBeStored ? release() : CompletableFuture.completedStage(null);
    }

    /** Releases the lock in Redis, or leaves its queue. */
    abstract CompletionStage<Void> release();

    /** Called after a reclaim, which may have reached Redis later than the release. */
    final void releaseAgainIfEnded() {
        if (ended) {
            var _ = release();
        }
    }

    final Duration ttl() {
        return ttl;
    }

    final void wake() {
        wake.run();
    }

    /**
     * Called when another holder has released the lock and Redis has given it to this request.
     *
     * @param grant the number for the fencing token
     */
    void given(long grant) {
        wake();
    }

    /**
     * Sends the request. A grant that the replicas do not acknowledge is released, and the call fails. So do the
     * calls of this client that wait behind such a grant, because no caller holds the lock.
     *
     * <p>A release names only the ID, and a copy of it can arrive late. So the request continues under a new ID, as
     * soon as Redis has answered the release.
     *
     * <p>During a grace period, the call fails. It must not say that the lock is busy, or all instances would skip a job.
     *
     * @param waits whether the script puts the request into the queue of a busy lock
     * @param send runs the script with the current {@link #id} and the given term
     * @param convert turns the script's reply in that term into the answer
     */
    final CompletionStage<Answer> runRequest(
            boolean waits,
            Function<String, CompletionStage<Result>> send,
            BiFunction<List<Object>, String, Answer> convert) {
        boolean staysStored = mayBeStored || waits;
        mayBeStored = true;
        return attempt(send, convert).thenApply(answer -> {
            mayBeStored = staysStored || answer instanceof Answer.Granted;
            return answer;
        });
    }

    private CompletionStage<Answer> attempt(
            Function<String, CompletionStage<Result>> send, BiFunction<List<Object>, String, Answer> convert) {
        if (mustRelease) {
            return releaseAndRename().thenCompose(released -> attempt(send, convert));
        }
        RedisTerms.Term known = backend.terms().of(keys);
        Duration graceLeft = known.graceLeft();
        if (!graceLeft.isZero()) {
            SharedTimer.after(graceLeft, wake);
            return CompletableFuture.failedStage(new BackendUnreachableException(
                    "Redis has restarted or failed over, and grants locks again in " + LogText.duration(graceLeft),
                    null));
        }
        backend.wakeups().add(this); // before the call, because the wake-up may arrive before the answer
        return send.apply(known.id()).thenCompose(result -> {
            if (((Number) result.reply().get(0)).intValue() == OTHER_TERM) {
                backend.terms().learn(backend.terms().numberOf(keys), result.reply());
                return attempt(send, convert);
            }
            Optional<String> unacknowledged = result.unacknowledged();
            if (unacknowledged.isEmpty()) {
                backend.acks().acknowledged();
                return CompletableFuture.completedFuture(convert.apply(result.reply(), known.id()));
            }
            if (!isGrant(result.reply())) {
                Answer answer = convert.apply(result.reply(), known.id());
                return backend.acks().isRefused(grantOfOwnHolder(result.reply()))
                        ? CompletableFuture.failedStage(ReplicaAcks.failure(unacknowledged.get()))
                        : CompletableFuture.completedFuture(answer);
            }
            backend.acks().refused(Long.parseLong(String.valueOf(result.reply().get(1))));
            forgetGrant();
            mustRelease = true;
            return releaseAndRename().handle((released, failure) -> {
                throw ReplicaAcks.failure(unacknowledged.get());
            });
        });
    }

    /** Returns the holder's grant if the reply says that another request of this client has the lock, else 0. */
    long grantOfOwnHolder(List<Object> reply) {
        return 0;
    }

    private CompletionStage<Void> releaseAndRename() {
        return leave().thenRun(() -> {
            id = backend.nextCandidate();
            mustRelease = false;
        });
    }

    private static boolean isGrant(List<Object> reply) {
        return ((Number) reply.get(0)).intValue() == 1;
    }

    /**
     * Converts the reply of a script. The reply is {@code {1, grant}} if the request got the lock. Otherwise it is
     * {@code {0, ms}}, the time until the lock's holder or the request ahead counts as dead.
     *
     * <p>Messages that wake a waiter can be lost, so a waiting request asks again after that time. It asks at least
     * every third of its TTL, because its entry in the queue expires otherwise.
     */
    final Answer answer(List<Object> reply, String inTerm) {
        long number = Long.parseLong(String.valueOf(reply.get(1)));
        if (isGrant(reply)) {
            backend.wakeups().remove(this);
            return granted(number, ttl, inTerm);
        }
        forgetGrant();
        Duration often = backend.wakeups().subscribe(keys, ttl.dividedBy(3));
        Duration left = Duration.ofMillis(number + 1);
        return new Answer.Pending(number < 0 || left.compareTo(often) > 0 ? often : left);
    }

    /** The script that renews locks of this kind. One call renews several locks that have the same bucket, TTL and term. */
    abstract RedisScript renewal();

    /** The keys of this request that the script {@link #renewal} needs. */
    abstract List<String> renewalKeys();
}
