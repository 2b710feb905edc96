package io.coordkit.lock.redis;

import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Throttle;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What this client knows about the primaries of Redis. Thread-safe.
 *
 * <p>A <em>term</em> is the time for which one server process is the primary of a bucket. A restart or failover begins
 * a new one, and may lose locks whose holders still work. Three rules keep those locks:
 *
 * <ol>
 *   <li>Redis grants a lock only to a request that names the current term. The first script that runs on a new primary
 *       notices the change by a key, the <em>marker</em>; see {@code term.lua}.
 *   <li>A client requests no lock during the first seconds of a term, the <em>grace period</em>. A server that no client
 *       has known before has none.
 *   <li>Meanwhile, each holder renews its lock, and names the term in which Redis last had it. If the lock is missing,
 *       this renewal writes it again with the same grant, which is a <em>reclaim</em>; see {@code reclaim.lua}.
 *       {@link RedisWatch} sees to it that this happens in time.
 * </ol>
 *
 * <p>A script can use only the keys of one shard. So if Redis has several, each bucket has its own marker. Otherwise
 * they share one, which a busy client keeps fresh enough to be trusted without {@code INFO}. Markers are numbered from 0.
 */
final class RedisTerms {
    private static final Logger log = LoggerFactory.getLogger(RedisTerms.class);
    private static final Duration BETWEEN_WARNINGS = Duration.ofSeconds(5);

    private final RedisPolicy policy;
    private final List<String> markers;
    private final AtomicReferenceArray<Term> byMarker;
    private final Throttle warnings = new Throttle(BETWEEN_WARNINGS, System::nanoTime);

    /**
     * @param id the text in the marker; empty until Redis has answered
     * @param graceEnd when the grace period ends, by {@link System#nanoTime}
     */
    record Term(String id, long graceEnd) {
        /** Equal for all markers of one server process. */
        String server() {
            return id.substring(0, id.indexOf(':') + 1);
        }

        /** The rest of the grace period, or zero. */
        Duration graceLeft() {
            return Duration.ofNanos(Math.max(0, graceEnd - System.nanoTime()));
        }
    }

    RedisTerms(RedisPolicy policy, boolean hasOneShard) {
        this.policy = policy;
        this.markers = hasOneShard
                ? List.of(RedisKeys.SHARED_MARKER)
                : IntStream.range(0, RedisKeys.BUCKETS)
                        .mapToObj(RedisKeys::marker)
                        .toList();
        Term unknown = new Term("", System.nanoTime());
        this.byMarker =
                new AtomicReferenceArray<>(markers.stream().map(any -> unknown).toArray(Term[]::new));
    }

    Duration gracePeriod() {
        return policy.gracePeriod();
    }

    /** The keys of all markers. */
    List<String> markers() {
        return markers;
    }

    /** The number of the marker for these keys. */
    int numberOf(RedisKeys keys) {
        return keys.bucketNumber() % markers.size();
    }

    String markerOf(RedisKeys keys) {
        return markers.get(numberOf(keys));
    }

    Term of(int marker) {
        return byMarker.get(marker);
    }

    Term of(RedisKeys keys) {
        return of(numberOf(keys));
    }

    /** Notes the term and its age, with which the reply of a script ends. Returns the term's ID. */
    String learn(int marker, List<Object> reply) {
        String id = String.valueOf(reply.get(reply.size() - 2));
        Term before = of(marker);
        if (!id.equals(before.id())) {
            String cause = id.split(":", -1)[1];
            boolean isComplete = cause.equals("new") || (cause.equals("promoted") && policy.trustsReplicas());
            long age = ((Number) reply.get(reply.size() - 1)).longValue();
            Duration left = isComplete ? Duration.ZERO : policy.gracePeriod().minusMillis(age);
            Term term = new Term(id, System.nanoTime() + left.toNanos());
            byMarker.set(marker, term);
            if (!before.id().isEmpty() && !cause.equals("new") && warnings.tryPass()) {
                log.warn(
                        "Redis has restarted or failed over. This client reclaims the locks that it holds, and gets"
                                + " new ones in {}. If that was not planned, check the log of Redis",
                        LogText.duration(term.graceLeft()));
            }
        }
        return id;
    }
}
