package io.coordkit.txn.outbox;

import io.coordkit.jdbc.internal.background.CrashSuspects;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message as a sender has read it.
 *
 * @param number its position in the order of its key
 * @param lastError empty if there is none, or if the message is not due
 * @param claim the number of its last claim; 0 if it has none
 * @param deaths its {@link DeliveryCrashes}, if it is due
 * @param isDue whether it had no valid claim, and did not wait for its next attempt
 * @param headers as they are stored; empty if there are none, or if the message is not due
 * @param body null if it is not due, or is large and must be read separately
 * @param readMillis the time of the query by the database's clock, which also gave {@code createdMillis}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared, and not copied to save time
record StoredMessage(
        long number,
        String id,
        MessageKey key,
        int failures,
        String lastError,
        long claim,
        int deaths,
        boolean isDue,
        String traceparent,
        String headers,
        byte @Nullable [] body,
        long createdMillis,
        long readMillis) {

    AttemptKind attempt() {
        if (deaths >= CrashSuspects.SUSPICIOUS_DEATHS) {
            return AttemptKind.SUSPECT;
        }
        return failures == 0 ? AttemptKind.FIRST : AttemptKind.REPEAT;
    }

    static List<Long> numbers(List<StoredMessage> messages) {
        return messages.stream().map(StoredMessage::number).toList();
    }
}
