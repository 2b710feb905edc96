package io.coordkit.txn.tcc;

import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchCall;
import java.sql.SQLException;
import org.jdbi.v3.core.Handle;

/**
 * The business logic of a Try-Confirm-Cancel participant that is not described by a {@code ParticipantType}. The rules
 * of {@link TccSteps} apply.
 *
 * @param <P> the type of the payload
 * @deprecated Use {@link TccSteps}, whose requests and results the compiler checks.
 */
@Deprecated(since = "0.1.0")
public interface TccParticipant<P> {

    /**
     * Checks the request, and reserves what it needs.
     *
     * @throws RefusedException if the business refuses; the transaction is then aborted. After any other exception, the
     *     try is retried until the transaction's deadline
     * @throws SQLException as the database reports it
     */
    void onTry(Handle handle, BranchCall call, P payload) throws SQLException;

    /**
     * Uses the reservation. Runs only after {@link #onTry} has succeeded. Must succeed in the end, because it is
     * retried until it does.
     *
     * @throws SQLException as the database reports it
     */
    void onConfirm(Handle handle, BranchCall call, P payload) throws SQLException;

    /**
     * Gives the reservation back. Runs only after {@link #onTry} has succeeded, so there is always a reservation. Must
     * succeed in the end, because it is retried until it does.
     *
     * @throws SQLException as the database reports it
     */
    void onCancel(Handle handle, BranchCall call, P payload) throws SQLException;

    /**
     * Returns a participant whose three methods are these lambdas.
     *
     * @param onTry see {@link #onTry}
     * @param onConfirm see {@link #onConfirm}
     * @param onCancel see {@link #onCancel}
     */
    static <P> TccParticipant<P> of(Step<P> onTry, Step<P> onConfirm, Step<P> onCancel) {
        return new TccParticipant<>() {
            @Override
            public void onTry(Handle handle, BranchCall call, P payload) throws SQLException {
                onTry.run(handle, call, payload);
            }

            @Override
            public void onConfirm(Handle handle, BranchCall call, P payload) throws SQLException {
                onConfirm.run(handle, call, payload);
            }

            @Override
            public void onCancel(Handle handle, BranchCall call, P payload) throws SQLException {
                onCancel.run(handle, call, payload);
            }
        };
    }

    /** One of the three methods of a participant, as a lambda. */
    @FunctionalInterface
    interface Step<P> {
        /** Runs the operation in the local transaction that is open on the handle. */
        void run(Handle handle, BranchCall call, P payload) throws SQLException;
    }
}
