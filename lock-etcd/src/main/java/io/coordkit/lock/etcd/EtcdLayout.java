package io.coordkit.lock.etcd;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import io.etcd.jetcd.ByteSequence;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * The names of the keys in etcd. This is version 1 of the layout. All processes that use the same etcd must use the
 * same names, whatever their version of Coordkit.
 *
 * <p>In the table, a <em>candidate</em> is a lock request. Its ID is {@code LEASE.N}. {@code LEASE} is the ID of an
 * etcd lease in 16 hexadecimal digits. {@code N} is a number that no other request under this lease has at the same
 * time, but later requests for mutexes can have it again. A <em>grant</em> is the number that a candidate gets when it
 * acquires the lock.
 *
 * <table>
 * <caption>Keys. {@code NAME} is the name of the lock, and {@code BYTES} is its length in UTF-8</caption>
 * <tr><td>{@code ck/l/BYTES/NAME/LEASE.N}</td><td>a candidate for a mutex. The candidate whose key was created first
 * holds the mutex</td></tr>
 * <tr><td>{@code ck/x/LEASE.N}</td><td>a tombstone. It says that the candidate has ended, so its key must not be
 * created again</td></tr>
 * <tr><td>{@code ck/w/LEASE}</td><td>the last {@link EtcdBaton} for a candidate of this lease. It belongs to the lease.
 * A process need neither read nor write this key</td></tr>
 * <tr><td>{@code ck/s/BYTES/NAME/r/LEASE.N}</td><td>a reader of a read-write lock. It holds the lock when no earlier
 * writer's key exists</td></tr>
 * <tr><td>{@code ck/s/BYTES/NAME/w/LEASE.N}</td><td>a writer of a read-write lock. It holds the lock when no earlier
 * key exists</td></tr>
 * <tr><td>{@code ck/g/BYTES/NAME/grant}</td><td>the last grant of a read-write lock. The value is the key of the
 * candidate that received it, and the revision of this entry is the grant. The last candidate that leaves the lock
 * deletes this key</td></tr>
 * <tr><td>{@code ck/g/BYTES/NAME/entered}</td><td>the key of the last candidate that joined the queue of a read-write
 * lock. It is deleted together with the grant</td></tr>
 * </table>
 *
 * <p>The key of a candidate belongs to its lease, so it is deleted when the lease ends. Its value is the client's name
 * from {@link io.coordkit.lock.spi.ClientNames}, and an {@link EtcdMinimumNote} may follow. After a forced release, the
 * value is {@code !REASON}. The length before the name separates the candidates of the lock {@code a} from those of the
 * lock {@code a/b}.
 *
 * @param root the beginning of all keys: {@code ck/}, or {@code shop/ck/} if the setting {@code key-prefix} is
 *     {@code shop}
 */
record EtcdLayout(String root) {
    static final EtcdLayout DEFAULT = new EtcdLayout("ck/");

    static EtcdLayout of(Settings settings) {
        return new EtcdLayout(KeyPrefix.of(settings, "").path(DEFAULT.root));
    }

    EtcdKeys mutex(String name, long lease, long number) {
        String candidate = candidate(lease, number);
        String prefix = mutexPrefix(name);
        return new EtcdKeys(bytes(prefix), bytes(prefix + candidate), bytes(root + "x/" + candidate));
    }

    EtcdKeys.Shared shared(String name, Access access, long lease, long number) {
        String candidate = candidate(lease, number);
        return new EtcdKeys.Shared(
                bytes(sharedPrefix(name)),
                bytes(rivalsPrefix(name, access)),
                bytes(sidePrefix(name, access) + candidate),
                bytes(root + "x/" + candidate),
                grant(name),
                entered(name));
    }

    ByteSequence inbox(long lease) {
        return bytes(root + "w/" + HexFormat.of().toHexDigits(lease));
    }

    /** The prefix of the keys of all candidates for one mutex. */
    String mutexPrefix(String name) {
        return prefix("l", name);
    }

    /** The prefix of the keys of all candidates for one read-write lock. */
    String sharedPrefix(String name) {
        return prefix("s", name);
    }

    /** The prefix of the keys of the readers or the writers of one read-write lock. */
    String sidePrefix(String name, Access access) {
        return sharedPrefix(name) + (access == Access.WRITE ? "w/" : "r/");
    }

    /** The prefix of the keys that can block a candidate: those of writers for a reader, and all for a writer. */
    String rivalsPrefix(String name, Access access) {
        return access == Access.WRITE ? sharedPrefix(name) : sidePrefix(name, Access.WRITE);
    }

    ByteSequence grant(String name) {
        return bytes(prefix("g", name) + "grant");
    }

    ByteSequence entered(String name) {
        return bytes(prefix("g", name) + "entered");
    }

    /** The prefix of {@link #grant} and {@link #entered} for all read-write locks. */
    ByteSequence allGrants() {
        return bytes(root + "g/");
    }

    /** The prefix of the keys of all candidates for all mutexes. */
    ByteSequence allMutexes() {
        return bytes(root + "l/");
    }

    /** The prefix of the keys of all candidates for all read-write locks. */
    ByteSequence allShared() {
        return bytes(root + "s/");
    }

    private String prefix(String kind, String name) {
        return root + kind + "/" + name.getBytes(StandardCharsets.UTF_8).length + "/" + name + "/";
    }

    private static String candidate(long lease, long number) {
        return HexFormat.of().toHexDigits(lease) + "." + number;
    }

    boolean isCandidate(ByteSequence key) {
        return key.startsWith(allMutexes()) || key.startsWith(allShared());
    }

    /** Returns the name of the lock from the key of a candidate or a grant. */
    String nameOf(ByteSequence key) {
        byte[] bytes = key.getBytes();
        int start = allMutexes().size();
        int slash = start;
        while (bytes[slash] != '/') {
            slash++;
        }
        int length = Integer.parseInt(new String(bytes, start, slash - start, StandardCharsets.UTF_8));
        return new String(bytes, slash + 1, length, StandardCharsets.UTF_8);
    }

    /** Returns the ID of the candidate, {@code LEASE.N}, from its key. */
    static String candidateOf(ByteSequence key) {
        String text = key.toString(StandardCharsets.UTF_8);
        return text.substring(text.lastIndexOf('/') + 1);
    }

    /** Returns the lease from the key of a candidate. */
    static long leaseOf(ByteSequence key) {
        String candidate = candidateOf(key);
        return HexFormat.fromHexDigitsToLong(candidate.substring(0, candidate.indexOf('.')));
    }

    /** Returns {@code N} from the key of a candidate. */
    static long numberOf(ByteSequence key) {
        String candidate = candidateOf(key);
        return Long.parseLong(candidate.substring(candidate.indexOf('.') + 1));
    }

    /** Returns the first key after all keys that begin with the given prefix. */
    static ByteSequence endOf(ByteSequence prefix) {
        byte[] end = prefix.getBytes();
        end[end.length - 1]++; // no prefix in the layout ends with the byte 0xff
        return ByteSequence.from(end);
    }

    static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }
}
