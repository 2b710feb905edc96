package io.coordkit.lock.zookeeper;

import io.coordkit.config.internal.PercentEncoding;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.apache.curator.framework.api.CuratorEvent;

/**
 * The paths and contents of the nodes in ZooKeeper. This is version 1 of the layout. All processes that use the same
 * ensemble must use the same paths, whatever their version of Coordkit.
 *
 * <p>In the table, a <em>candidate</em> is a lock request. Its ID is {@code CLIENT-N}, where {@code CLIENT} is a name
 * from {@link io.coordkit.lock.spi.ClientNames}. A <em>grant</em> is the number that a candidate gets when it acquires
 * the lock.
 *
 * <table>
 * <caption>Nodes</caption>
 * <tr><td>{@code /coordkit/lock-v1/NAME}</td><td>the queue of a mutex, a container node. The servers delete it when it
 * is empty</td></tr>
 * <tr><td>{@code CANDIDATE_SEQUENCE} in this queue</td><td>a candidate, an ephemeral node. It has no data, or the
 * reason for a forced release. The candidate with the lowest sequence number holds the lock. Its grant is the ID of the
 * transaction that created the node (czxid)</td></tr>
 * <tr><td>{@code CANDIDATE-gGRANT-tREQUESTED-nCHANGE-uEND_SEQUENCE} in this queue</td><td>a candidate that holds the
 * lock with a lease, a persistent node. It replaces the node with the same sequence number, and has the same kind of
 * data. {@code END} is the end of the lease in milliseconds since 1970, by ZooKeeper's clock. After that time, the next
 * candidate or an operator's query deletes the node. {@code GRANT} and {@code REQUESTED} are the czxid and the creation
 * time of the ephemeral node, and {@code CHANGE} makes the name unique. Earlier versions write
 * {@code CANDIDATE-uEND_SEQUENCE}</td></tr>
 * <tr><td>{@code /coordkit/rw-v1/NAME}</td><td>the queue of a read-write lock, a container node. Its data are the name
 * of the node of the last writer that acquired the lock. The ID of the transaction that wrote these data (mzxid) is the
 * grant of all holders until the next writer</td></tr>
 * <tr><td>{@code CANDIDATE-r_SEQUENCE}, {@code CANDIDATE-w_SEQUENCE} in this queue</td><td>a reader or a writer, an
 * ephemeral node. It has no data, or the reason for a forced release</td></tr>
 * </table>
 *
 * <p>{@code NAME} is the lock's name in UTF-8. ASCII letters, digits, {@code -}, {@code _} and {@code :} are unchanged.
 * Each other byte becomes {@code %} and two upper-case hexadecimal digits. If the answer to the creation of a
 * candidate's node was lost, the client finds the node by the candidate's ID.
 *
 * <p>A sequence number is an {@code int}. After the highest value, the servers continue with the lowest negative
 * number. So two sequence numbers are compared by the sign of their difference. This is correct as long as a queue has
 * fewer than 2<sup>31</sup> entries.
 */
final class ZooKeeperPaths {
    /** The parent of the queues of all mutexes. */
    static final String TOP = "/coordkit/lock-v1";

    /** The parent of the queues of all read-write locks. */
    static final String SHARED_TOP = "/coordkit/rw-v1";

    private static final String WRITER = "-w";
    private static final String READER = "-r";

    private ZooKeeperPaths() {}

    /** Returns the path of the queue of a mutex. */
    static String queue(String name) {
        return queue(TOP, name);
    }

    /** Returns the path of the queue of a read-write lock. */
    static String sharedQueue(String name) {
        return queue(SHARED_TOP, name);
    }

    /** Returns the name of the mutex from the name of its queue's node. */
    static String nameOf(String container) {
        return PercentEncoding.decode(container);
    }

    /** Returns the entries of a queue in their order. */
    static List<String> inOrder(List<String> queue) {
        return queue.stream()
                .filter(ZooKeeperPaths::isEntry)
                .sorted((one, other) -> sequence(one) - sequence(other)) // correct after an overflow, see above
                .toList();
    }

    /** Whether a text is the name of an entry that has joined the queue later than {@code own}. */
    static boolean isBehind(String text, String own) {
        return isEntry(text) && sequence(text) - sequence(own) > 0;
    }

    /** Returns the reason for a forced release if the entry is marked with one. */
    static Optional<String> revocation(CuratorEvent entry) {
        byte[] reason = entry.getData();
        return reason == null || reason.length == 0
                ? Optional.empty()
                : Optional.of(new String(reason, StandardCharsets.UTF_8));
    }

    /** Returns the ID of a lock request with an addition that says whether it is a reader or a writer. */
    static String shared(String candidate, Access access) {
        return candidate + (access == Access.WRITE ? WRITER : READER);
    }

    /** Whether an entry in the queue of a read-write lock belongs to a writer. */
    static boolean isWriter(String entry) {
        return entry.contains(WRITER + "_");
    }

    private static String queue(String top, String name) {
        StringBuilder path =
                new StringBuilder(top.length() + 1 + name.length()).append(top).append('/');
        for (byte each : name.getBytes(StandardCharsets.UTF_8)) {
            if (isPlain(each)) {
                path.append((char) each);
            } else {
                path.append('%').append(hexDigit(each >> 4)).append(hexDigit(each));
            }
        }
        return path.toString();
    }

    private static boolean isPlain(byte each) {
        return (each >= 'a' && each <= 'z')
                || (each >= 'A' && each <= 'Z')
                || (each >= '0' && each <= '9')
                || each == '-'
                || each == '_'
                || each == ':';
    }

    private static char hexDigit(int nibble) {
        return "0123456789ABCDEF".charAt(nibble & 0xf);
    }

    /**
     * Returns the text with which the names of a lock request's nodes begin. ZooKeeper adds a sequence number to it.
     */
    static String prefix(String candidate) {
        return candidate + "_";
    }

    /** Returns the entry just ahead of {@code own} in the queue. Empty if {@code own} is the first. */
    static Optional<String> predecessor(String own, List<String> queue) {
        int ownSequence = sequence(own);
        String predecessor = null;
        int distance = Integer.MIN_VALUE;
        for (String each : queue) {
            if (isEntry(each)) {
                int ahead = sequence(each) - ownSequence;
                if (ahead < 0 && ahead >= distance) {
                    predecessor = each;
                    distance = ahead;
                }
            }
        }
        return Optional.ofNullable(predecessor);
    }

    /** Returns the sequence number of an entry. */
    static int sequence(String node) {
        if (!isEntry(node)) {
            throw new IllegalArgumentException("not an entry of a queue: '" + node + "'");
        }
        return Integer.parseInt(node, node.indexOf('_') + 1, node.length(), 10);
    }

    /** Whether the name of a node ends with an underscore and a number. Not a pattern, because that is slower. */
    static boolean isEntry(String node) {
        int number = node.indexOf('_') + 1;
        int digits = node.startsWith("-", number) ? number + 1 : number;
        int end = digits;
        while (end < node.length() && node.charAt(end) >= '0' && node.charAt(end) <= '9') {
            end++;
        }
        return number > 0 && end > digits && end == node.length();
    }
}
