package io.coordkit.txn.saga;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.jdbc.internal.runner.LocalTransaction;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.internal.PayloadChecks;
import io.coordkit.txn.internal.PayloadSize;
import io.coordkit.txn.spi.BranchReply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs the application's action and compensation, and converts their requests and results. Thread-safe if they are.
 *
 * @param compensation null if the action cannot be undone
 */
record ParticipantLogic<Q, R>(
        ParticipantType<Q, R> type,
        GuardedSagaParticipant.Action<Q, R> action,
        GuardedSagaParticipant.@Nullable Compensation<Q, R> compensation) {

    String name() {
        return type.name();
    }

    void requireSynchronous(ApplicationFramework framework) {
        String shown = "Participant '" + name() + "'";
        framework.requireSynchronous(shown, action, GuardedSagaParticipant.Action.class);
        if (compensation != null) {
            framework.requireSynchronous(shown, compensation, GuardedSagaParticipant.Compensation.class);
        }
    }

    Q request(SagaCall call) {
        try {
            return PayloadChecks.readNew(type.request(), call.request().toByteArray());
        } catch (IOException e) {
            throw unsupported(call + " has a request that cannot be read: " + e.getMessage());
        }
    }

    Q storedRequest(SagaCall call, SagaGuardRow row) {
        try {
            return type.request().read(row.request().map(Payload::toByteArray).orElse(new byte[0]));
        } catch (IOException e) {
            throw unreadable(call, e);
        }
    }

    boolean isUndoable(SagaCall call) {
        return compensation != null && !call.isForwardOnly();
    }

    /** Returns the result as bytes; empty if the type has none. */
    Optional<Payload> act(LocalTransaction local, SagaCall call, LocalTransaction.Mark mark) throws SQLException {
        Q request = request(call);
        Optional<R> result =
                lend(local, mark, lent -> Optional.ofNullable(action.run(new ParticipantContext(call, lent), request)));
        try {
            return type.result()
                    .map(codec -> PayloadSize.result(PayloadChecks.writeReadable(
                            codec, result.orElseThrow(() -> new IllegalStateException("the action returned null")))));
        } catch (RuntimeException e) {
            throw unsupported(call + " is rolled back, because its result cannot be stored: " + e.getMessage()
                    + ". Correct the action or its codec");
        }
    }

    void compensate(LocalTransaction local, SagaCall call, LocalTransaction.Mark mark, SagaGuardRow row)
            throws SQLException {
        GuardedSagaParticipant.Compensation<Q, R> undo = compensation;
        if (undo == null) {
            throw unsupported(call + " cannot be compensated, because the participant is irreversible. Let no step"
                    + " after it abort the saga");
        }
        Q request = storedRequest(call, row);
        try {
            R result = type.result().isPresent() && row.result().isPresent()
                    ? type.result().get().read(row.result().get().toByteArray())
                    : null;
            lend(local, mark, lent -> {
                try {
                    undo.run(new ParticipantContext(call, lent), request, result);
                    return true;
                } catch (RefusedException e) {
                    throw new TxnException(call + ": the compensation has refused, but only an action may refuse", e);
                }
            });
        } catch (IOException e) {
            throw unreadable(call, e);
        }
    }

    private static <T> T lend(LocalTransaction local, LocalTransaction.Mark mark, LocalTransaction.Code<T> logic)
            throws SQLException {
        local.protect(mark);
        return local.lend(logic);
    }

    private static UncheckedIOException unreadable(SagaCall call, IOException cause) {
        return new UncheckedIOException(call + ": the stored request or result cannot be read", cause);
    }

    private static RefusedException unsupported(String reason) {
        return new RefusedException(BranchReply.Code.UNSUPPORTED, reason);
    }
}
