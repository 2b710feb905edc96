package io.coordkit.txn.tcc;

import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.util.Optional;

/**
 * A reservation whose outcome must be asked for. Immutable.
 *
 * @param sentName the coordinator's name for the participant; empty if it is unknown
 * @param end the confirm or cancel that has committed, if the branch only waits for its children
 */
record DueReservation(Reservation reservation, String sentName, Optional<Operation> end) {
    /** Never has the participant's own name. The log may know another one, and would cancel a committed branch. */
    Inquiry inquiry() {
        return new Inquiry(reservation.gid(), reservation.branch(), reservation.origin())
                .about(sentName, reservation.payload().sha256());
    }

    /**
     * Returns the call that confirms or cancels the reservation. Its epoch is at least that of the try, because the
     * guard refuses lower epochs. It counts as a retry, because the coordinator may have made it before.
     */
    BranchCall ending(Operation operation, long epoch, String reason) {
        TxnOrigin tried = reservation.origin();
        TxnOrigin origin =
                new TxnOrigin(tried.home(), tried.coordinator(), Math.max(epoch, tried.epoch()), tried.deadline());
        String name = sentName.isEmpty() ? reservation.participant() : sentName;
        return new BranchCall(
                reservation.gid(), reservation.branch(), name, operation, 2, origin, reservation.payload(), reason);
    }
}
