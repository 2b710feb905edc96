package io.coordkit.lock.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.KeyValue;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The note on the key of a released lock that only waits for the end of its minimum time. It follows the client's name
 * in the key's value: {@code CLIENT released(TERM,END)}.
 *
 * @param term etcd's Raft term when the countdown of the key's lease began. Each restart or election changes the term
 * @param end the end of the minimum time, by the wall clock of the client that has released the lock
 */
record EtcdMinimumNote(long term, Instant end) {
    private static final Pattern FORM = Pattern.compile(" released\\((\\d{1,18}),(\\d{1,18})\\)$");

    /** The text to append to the client's name. */
    String encode() {
        return " released(" + term + "," + end.toEpochMilli() + ")";
    }

    /** Returns empty if the key's holder may still work, or the key was released by force. */
    static Optional<EtcdMinimumNote> of(KeyValue key) {
        Matcher note = FORM.matcher(key.getValue().toString(UTF_8));
        return note.find() && EtcdTransactions.revocation(key).isEmpty()
                ? Optional.of(new EtcdMinimumNote(
                        Long.parseLong(note.group(1)), Instant.ofEpochMilli(Long.parseLong(note.group(2)))))
                : Optional.empty();
    }

    /** Returns the client's name from the value of a key, with or without a note. */
    static String clientOf(KeyValue key) {
        return FORM.matcher(key.getValue().toString(UTF_8)).replaceFirst("");
    }
}
