package io.coordkit.txn.tcc;

import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.TxnOrigin;

/**
 * A reservation of a participant that is neither confirmed nor cancelled. Immutable.
 *
 * @param participant the participant's own name
 * @param origin the coordinator and the log of the transaction, as the participant got them with the try
 * @param inquiries how often the participant has asked for the outcome
 */
public record Reservation(
        String gid, String branch, String participant, TxnOrigin origin, Payload payload, int inquiries) {}
