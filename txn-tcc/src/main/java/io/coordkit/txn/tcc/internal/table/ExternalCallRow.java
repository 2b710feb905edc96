package io.coordkit.txn.tcc.internal.table;

import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.internal.table.TccGuardRow.State;
import java.time.Instant;
import java.util.Optional;

/**
 * The row of a branch that calls an external service. All times are by the database's clock.
 *
 * @param guard its state is {@code TRIED} from the intent until the service has confirmed or cancelled
 * @param answer the service's answer to the try; empty while it is unknown
 * @param decision {@code CONFIRMED} or {@code CANCELLED} as soon as that call has begun; before that {@code TRIED}
 * @param tried when the intent was stored
 * @param decided when the decision was stored, or when its call got a new key
 * @param now when the row was read
 */
public record ExternalCallRow(
        TccGuardRow guard, Optional<TryReply> answer, State decision, Instant tried, Instant decided, Instant now) {

    public boolean isOpen() {
        return guard.state() == State.TRIED;
    }

    public boolean needsAttention() {
        return guard.state().isStopped();
    }

    public BranchNotes notes() {
        return guard.notes();
    }

    /** Whether the branch has reached this end, or is on its way there. */
    public boolean isBoundFor(State end) {
        return (isOpen() ? decision : guard.state()) == end;
    }

    public boolean lacksAnswer() {
        return isOpen() && answer.isEmpty();
    }

    public boolean isRefused() {
        return answer.filter(stored -> stored.reply() instanceof BranchReply.Refused)
                .isPresent();
    }

    public Optional<Payload> result() {
        return answer.flatMap(TryReply::result);
    }

    /**
     * Since when the service must remember keys, so that a call of this operation is safe. Without a result, a confirm or
     * a cancel can find the reservation only by the key of the try.
     */
    public Instant remembersSince(Operation operation) {
        return operation == Operation.TRY || result().isEmpty() ? tried : decided;
    }

    /** Refuses the call as {@link TccGuardRow#admit} does. The caller reports a branch that needs attention. */
    public void admit(BranchCall call) {
        if (!needsAttention() || guard.difference().isForeign() || call.epoch() < guard.epoch()) {
            guard.admit(call);
        }
    }

    /** Returns the call with the name that its log had at the try. That name is part of the keys, so it must stay. */
    public BranchCall withStoredLog(BranchCall call) {
        TxnOrigin origin =
                new TxnOrigin(guard.branch().logName(), call.origin().coordinator(), call.epoch(), call.deadline());
        return new BranchCall(
                call.gid(),
                call.branch(),
                call.participant(),
                call.operation(),
                call.attempt(),
                origin,
                call.payload(),
                call.reason());
    }

    public void requireNotCancelled(BranchCall call) {
        if (isBoundFor(State.CANCELLED)) {
            throw new RefusedException(Code.LATE_TRY, call + " came after the cancel of its branch");
        }
    }
}
