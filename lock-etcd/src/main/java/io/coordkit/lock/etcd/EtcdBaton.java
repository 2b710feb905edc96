package io.coordkit.lock.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The proof that a waiter now holds its mutex, which saves the waiter a read. The previous holder writes the baton to
 * the waiter's {@link EtcdInbox}, in the transaction that deletes its own key, and only if both keys still exist. The
 * baton also lists the following waiters, so one read of the queue serves many hand-overs.
 *
 * <p>Why this is a proof: the holder's key is the oldest. The list comes from one read, and has no gap. Each key that
 * is created after that read is younger than all keys in the list. So the first key in the list is now the oldest.
 *
 * @param queue the prefix of the mutex's keys
 * @param waiters the new holder, and some of the waiters behind it; never empty
 */
record EtcdBaton(String queue, List<Successor> waiters) {
    /** How many waiters one read fetches. Each one adds about 25 bytes to a baton, and so to etcd's history. */
    static final int MAX_WAITERS = 32;

    private static final String FORMAT = "1";

    /**
     * @param candidate {@code LEASE.N}, see {@link EtcdLayout}
     * @param revision the revision at which the waiter's key was created
     */
    record Successor(String candidate, long revision) {}

    /** Returns the baton for the first of these keys, which must follow the holder's key without a gap. */
    static Optional<EtcdBaton> forKeys(String queue, List<KeyValue> keys) {
        return of(
                queue,
                keys.stream()
                        .map(key -> new Successor(EtcdLayout.candidateOf(key.getKey()), key.getCreateRevision()))
                        .toList());
    }

    private static Optional<EtcdBaton> of(String queue, List<Successor> waiters) {
        return waiters.isEmpty() ? Optional.empty() : Optional.of(new EtcdBaton(queue, waiters));
    }

    /** The key of the new holder. */
    ByteSequence key() {
        return EtcdLayout.bytes(queue + waiters.get(0).candidate());
    }

    /** The revision at which {@link #key} was created. */
    long revision() {
        return waiters.get(0).revision();
    }

    /** The baton that the new holder can pass on. */
    Optional<EtcdBaton> rest() {
        return of(queue, waiters.subList(1, waiters.size()));
    }

    /** One line with the format's number and the waiters, and then the queue, whose name can contain any character. */
    ByteSequence encode() {
        StringBuilder text = new StringBuilder(FORMAT);
        for (Successor each : waiters) {
            text.append(' ').append(each.candidate()).append(' ').append(each.revision());
        }
        return EtcdLayout.bytes(text.append('\n').append(queue).toString());
    }

    /** Returns empty for an unknown format. The waiter then reads the queue, as it does without a baton. */
    static Optional<EtcdBaton> decode(ByteSequence value) {
        String text = value.toString(UTF_8);
        int end = text.indexOf('\n');
        String[] words = text.substring(0, Math.max(0, end)).split(" ", -1);
        if (!words[0].equals(FORMAT)) {
            return Optional.empty();
        }
        List<Successor> waiters = new ArrayList<>();
        try {
            for (int i = 1; i + 1 < words.length; i += 2) {
                waiters.add(new Successor(words[i], Long.parseLong(words[i + 1])));
            }
        } catch (NumberFormatException malformed) {
            return Optional.empty();
        }
        return of(text.substring(end + 1), waiters);
    }
}
