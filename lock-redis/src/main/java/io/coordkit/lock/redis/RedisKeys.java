package io.coordkit.lock.redis;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * The names of keys and channels in Redis, version 1. All processes that use the same Redis must use the same names,
 * whatever their version of Coordkit.
 *
 * <p>In the table, a <em>candidate</em> is a lock request. Its ID is {@code CLIENT:N+}, where {@code CLIENT} is a name
 * from {@link io.coordkit.lock.spi.ClientNames}. Stored IDs of releases 1 to 7 lack the {@code +}. New IDs need it,
 * because a waiter of release 8 asks Redis three times a second if it finds an ID without it in the queue.
 * A <em>grant</em> is the number that a candidate gets when it acquires the lock.
 * The names of locks are divided into at most 256 <em>buckets</em>.
 *
 * <table>
 * <caption>Keys and channels. {@code b} is the number of the bucket: the low byte of the CRC-32 of the lock's name in
 * UTF-8, in decimal</caption>
 * <tr><td>{@code ck:{b}:l:NAME}</td><td>a mutex that is held. The value is {@code CANDIDATE GRANT}. With a
 * lease, it is {@code CANDIDATE GRANT #N}, where {@code N} numbers the calls that set the lease. A forced release turns
 * the value into {@code !VALUE REASON}. The key expires with the lock's TTL or lease</td></tr>
 * <tr><td>{@code ck:{b}:q:NAME}</td><td>the candidates that wait for this mutex. A sorted set, whose score is the
 * server time in ms after which a candidate counts as dead. The key expires with its last entry</td></tr>
 * <tr><td>{@code ck:{b}:a:NAME}</td><td>the first of these candidates, sorted by arrival. It exists only if their
 * expiries may have another order. It may list some that no longer wait</td></tr>
 * <tr><td>{@code ck:{b}:p:NAME}</td><td>all candidates of a read-write lock, sorted by arrival. A forced release
 * renames a holder to {@code !CANDIDATE} in this set and the next two</td></tr>
 * <tr><td>{@code ck:{b}:d:NAME}</td><td>the same candidates, sorted by the server time in ms after which each counts as
 * dead</td></tr>
 * <tr><td>{@code ck:{b}:v:NAME}</td><td>only the writers among these candidates, sorted by arrival</td></tr>
 * <tr><td>{@code ck:{b}:u:NAME}</td><td>only the waiting ones among these candidates, sorted by arrival</td></tr>
 * <tr><td>{@code ck:{b}:g:NAME}</td><td>a hash for the read-write lock. {@code grant} is the last grant. {@code writer}
 * is the candidate that received it, or empty for a reader. {@code !CANDIDATE} is the reason for a forced
 * release</td></tr>
 * <tr><td>{@code ck:{b}:h}</td><td>the highest grant in the bucket. This key never expires</td></tr>
 * <tr><td>{@code ck:{b}:{term}:h}</td><td>the marker of the bucket, if Redis has several shards. Otherwise all buckets
 * share the marker {@code ck:{term}:h}. A marker never expires. The value is {@code CHECKED TERM}.
 * {@code CHECKED} is the server time in ms at which the term was last confirmed. {@code TERM} is
 * {@code RUN:CAUSE:BEGAN}: the first 12 digits of the server's {@code run_id} if it tells them, then {@code new},
 * {@code restarted} or {@code promoted}, and the server time in ms. If the server had counted as new before,
 * {@code :SINCE} follows. The name ends like that of the highest grant, because accounts may be limited to such patterns</td></tr>
 * <tr><td>{@code ck:w:CLIENT}</td><td>the channel that wakes the candidates of a client. The message is
 * {@code CANDIDATE}, or {@code CANDIDATE GRANT} if the candidate already got the lock</td></tr>
 * <tr><td>{@code ck:{b}:w:CLIENT}</td><td>in a cluster, the same channel, but only for the candidates of one
 * bucket</td></tr>
 * </table>
 *
 * <p>The setting {@code key-prefix} puts {@code PREFIX:} before all these names.
 *
 * <p>The braces put all keys of a bucket into the same cluster slot. The highest grant must be kept after a lock is
 * released. It is stored per bucket, because a key for each lock name would need too much memory.
 */
final class RedisKeys {
    /** A pattern that matches all keys and channels. */
    static final String ALL = "ck:*";

    /** A pattern that matches the {@link #arrivals} of all locks. */
    static final String ALL_ARRIVALS = "ck:{*}:a:*";

    static final String CHANNEL_PREFIX = "ck:w:";

    static final String SHARED_MARKER = "ck:{term}:h";

    static final int BUCKETS = 256;

    private final int bucketNumber;
    private final String bucketPrefix;
    private final String name;

    private RedisKeys(int bucketNumber, String name) {
        this.bucketNumber = bucketNumber;
        this.bucketPrefix = prefix(bucketNumber);
        this.name = name;
    }

    static RedisKeys of(String name) {
        CRC32 crc = new CRC32();
        crc.update(name.getBytes(StandardCharsets.UTF_8));
        return new RedisKeys((int) (crc.getValue() % BUCKETS), name);
    }

    private static String prefix(int bucketNumber) {
        return "ck:{" + bucketNumber + "}:";
    }

    static String marker(int bucketNumber) {
        return prefix(bucketNumber) + "{term}:h";
    }

    /**
     * A key that never exists. It has the form of {@link #highWater}, which even a user that is limited to some lock
     * names may use.
     */
    static String unused(int number) {
        return prefix(BUCKETS + number) + "h";
    }

    /** The prefix of all keys in the bucket. Lock names of the same bucket share a cluster slot. */
    String bucket() {
        return bucketPrefix;
    }

    int bucketNumber() {
        return bucketNumber;
    }

    String bucketChannelPrefix() {
        return bucketPrefix + "w:";
    }

    String lock() {
        return bucketPrefix + "l:" + name;
    }

    String queue() {
        return bucketPrefix + "q:" + name;
    }

    String arrivals() {
        return bucketPrefix + "a:" + name;
    }

    /** The five keys of a read-write lock, in the order that the Lua scripts expect. */
    List<String> shared() {
        return Stream.of("p", "d", "v", "u", "g")
                .map(kind -> bucketPrefix + kind + ":" + name)
                .toList();
    }

    /** The keys of {@code share-request.lua}. */
    List<String> sharedRequest(String marker) {
        return Stream.concat(shared().stream(), Stream.of(highWater(), marker)).toList();
    }

    String highWater() {
        return bucketPrefix + "h";
    }
}
