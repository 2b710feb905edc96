package io.coordkit.lock.redlock;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * The names of keys and channels on each node, version 1. All clients of a node must use the same names, whatever their
 * version of Coordkit. Locks of {@code lock-redis} on the same server have other keys.
 *
 * <p>In the table, a <em>candidate</em> is a lock request. Its ID is {@code CLIENT:N}, where {@code CLIENT} is a name
 * from {@link io.coordkit.lock.spi.ClientNames}. A candidate proposes a <em>value</em> to all nodes, and gets the lock
 * if a quorum votes for it. The names of locks are divided into at most 256 <em>buckets</em>.
 *
 * <table>
 * <caption>Keys and channels. {@code b} is the number of the bucket: the low byte of the CRC-32 of the lock's name in
 * UTF-8, in decimal</caption>
 * <tr><td>{@code ckr:node}</td><td>the marker, a hash by which the node detects that it may have lost data. {@code run}
 * is the ID of the server process. {@code since} is the server time in ms when the marker was written for this process.
 * {@code max-ttl} is the longest TTL of any lock in ms, and {@code nodes} is the number of nodes</td></tr>
 * <tr><td>{@code ckr:b:l:NAME}</td><td>the node's vote for a lock. The vote is {@code CANDIDATE VALUE}. With a
 * lease, it is {@code CANDIDATE VALUE #N}, where {@code N} numbers the calls that set the lease on this node. A forced
 * release turns the vote into {@code !VOTE REASON}. The key expires with the lock's TTL or lease</td></tr>
 * <tr><td>{@code ckr:b:q:NAME}</td><td>the candidates that wait for the lock. A sorted set, whose score is the server
 * time in ms after which a candidate counts as dead. The key expires with its last entry</td></tr>
 * <tr><td>{@code ckr:b:a:NAME}</td><td>the same candidates, sorted by arrival. It may lack some of them, or list
 * some that no longer wait</td></tr>
 * <tr><td>{@code ckr:b:h}</td><td>the highest value in the bucket for which the node has voted. This key never
 * expires</td></tr>
 * <tr><td>{@code ckr:w:CLIENT}</td><td>the channel that wakes the candidates of a client. The message is the
 * candidate's ID</td></tr>
 * </table>
 *
 * <p>The setting {@code key-prefix} puts {@code PREFIX:} before all these names.
 *
 * <p>The highest value must be kept after a lock is released. It is stored per bucket, because a key for each lock name
 * would need too much memory.
 */
final class RedlockKeys {
    /** A pattern that matches all keys and channels. */
    static final String ALL = "ckr:*";

    /** A pattern that matches the {@link #arrivals} of all locks. */
    static final String ALL_ARRIVALS = "ckr:*:a:*";

    /** A key that never exists: the highest value of a bucket after the last one. */
    static final String UNUSED = "ckr:256:h";

    static final String MARKER = "ckr:node";
    static final String CHANNEL_PREFIX = "ckr:w:";
    private static final Pattern LOCK = Pattern.compile("ckr:[0-9]+:l:(.*)", Pattern.DOTALL);

    private final String bucketPrefix;
    private final String name;

    private RedlockKeys(String bucketPrefix, String name) {
        this.bucketPrefix = bucketPrefix;
        this.name = name;
    }

    static RedlockKeys of(String name) {
        CRC32 crc = new CRC32();
        crc.update(name.getBytes(StandardCharsets.UTF_8));
        return new RedlockKeys("ckr:" + (crc.getValue() & 0xff) + ":", name);
    }

    /** Returns a pattern that matches at least the keys of all locks whose names begin with the given text. */
    static String locks(String namePrefix) {
        return "ckr:*:l:" + namePrefix.replaceAll("[*?\\[\\]\\\\^-]", "\\\\$0") + "*";
    }

    /** Returns the names of those locks, given the keys that match the pattern. */
    static Stream<String> lockNames(Stream<String> keys, String namePrefix) {
        return keys.map(LOCK::matcher)
                .filter(Matcher::matches) // the first star also matches parts of a name, or of another key prefix
                .map(key -> key.group(1))
                .filter(name -> name.startsWith(namePrefix));
    }

    String name() {
        return name;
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

    String highWater() {
        return bucketPrefix + "h";
    }
}
