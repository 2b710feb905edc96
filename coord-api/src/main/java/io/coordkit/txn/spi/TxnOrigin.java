package io.coordkit.txn.spi;

import io.coordkit.txn.internal.TxnNames;
import java.time.Instant;

/**
 * Tells a participant which coordinator is calling it, and which transaction log has the outcome of the transaction.
 * Immutable.
 *
 * @param home the name of the log that decides about the transaction: 1 to 64 printable ASCII characters
 * @param coordinator identifies the coordinator, in 1 to 96 printable ASCII characters. An example is
 *     {@code shop/1797935929598#2efk}. The part before {@code #} is the coordinator's ID in its log: its name, a slash,
 *     and a number that rises with every start. The part after {@code #} identifies the log, so that a log can
 *     recognise its own coordinators
 * @param epoch a number that rises each time a coordinator takes over the transaction. Participants refuse calls with a
 *     lower epoch than they have seen
 * @param deadline the deadline of the transaction by the log's clock; no commit is decided after it
 */
public record TxnOrigin(String home, String coordinator, long epoch, Instant deadline) {
    public TxnOrigin {
        TxnNames.home(home);
        TxnNames.coordinator(coordinator);
        if (epoch < 1) {
            throw new IllegalArgumentException("epoch must be 1 or greater, was " + epoch);
        }
    }
}
