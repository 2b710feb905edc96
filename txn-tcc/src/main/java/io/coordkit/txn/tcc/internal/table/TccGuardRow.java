package io.coordkit.txn.tcc.internal.table;

import io.coordkit.txn.RefusedException;
import io.coordkit.txn.internal.BranchIdentity;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Operation;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;

/**
 * The row of a branch in the guard table. Only its notes can be changed.
 *
 * @param difference how the row's branch differs from that of the call which has read it
 * @param epoch the highest epoch of a call that was carried out
 * @param seen the number of tries and cancels of this branch; 1 if the current transaction has inserted the row
 */
public record TccGuardRow(
        BranchIdentity branch,
        BranchIdentity.Difference difference,
        State state,
        long epoch,
        long seen,
        BranchNotes notes) {
    /** The code of a state in doubt is the code of its operation plus this number. */
    public static final int DOUBT = 3;

    /**
     * Another code for an open external branch. Releases that ignore the notes would send an old key. They fail on this
     * code, and report the branch.
     */
    public static final int OPEN_WITH_NOTES = 7;

    /**
     * The last operation on the branch. If the state is in doubt, the branch is stopped: it refuses all calls until an
     * operator acts. {@link BranchNotes#stop} has the cause.
     */
    public enum State {
        TRIED(1),
        CONFIRMED(2),
        CANCELLED(3),
        TRY_IN_DOUBT(TRIED.code + DOUBT),
        CONFIRM_IN_DOUBT(CONFIRMED.code + DOUBT),
        CANCEL_IN_DOUBT(CANCELLED.code + DOUBT);

        /** The number that the table stores for this state. Its meaning never changes. */
        public final int code;

        State(int code) {
            this.code = code;
        }

        public boolean isStopped() {
            return code > DOUBT;
        }

        public State stopped() {
            return isStopped() ? this : of(code + DOUBT);
        }

        /** The call that has ended the branch; empty if it is open or stopped. */
        public Optional<Operation> end() {
            return switch (this) {
                case CONFIRMED -> Optional.of(Operation.CONFIRM);
                case CANCELLED -> Optional.of(Operation.CANCEL);
                default -> Optional.empty();
            };
        }

        /** The state after a confirm or a cancel. */
        public static State after(Operation end) {
            return end == Operation.CONFIRM ? CONFIRMED : CANCELLED;
        }

        public static State of(int code) {
            return switch (code) {
                case 1 -> TRIED;
                case 2 -> CONFIRMED;
                case 3 -> CANCELLED;
                case 4 -> TRY_IN_DOUBT;
                case 5 -> CONFIRM_IN_DOUBT;
                case 6 -> CANCEL_IN_DOUBT;
                default -> throw new IllegalStateException("guard state " + code + " is unknown to this version");
            };
        }
    }

    /** The columns that {@link #of} reads. */
    static final String COLUMNS = "home, coordinator, participant, payload_hash, state, epoch, seen, sent_name, notes";

    /**
     * Reads the current row of the result set.
     *
     * @param participant the own name of the participant that has got the call
     */
    public static TccGuardRow of(ResultSet row, TccGuardColumns layout, BranchCall call, String participant)
            throws SQLException {
        BranchIdentity stored = BranchIdentity.of(call.gid(), call.branch())
                .inLog(row.getString("home"), row.getString("coordinator"))
                .sentTo(layout.sentName(row))
                .ownedBy(row.getString("participant"))
                .withRequest(row.getString("payload_hash"));
        return new TccGuardRow(
                stored,
                stored.compare(BranchIdentity.of(call).ownedBy(participant)),
                layout.state(row),
                row.getLong("epoch"),
                row.getLong("seen"),
                layout.notes(row));
    }

    public boolean isNew() {
        return seen == 1;
    }

    /**
     * Whether the call tries a branch that a newer coordinator has confirmed. Every run of a gid begins with epoch 1, so
     * this happens if the gid runs again after a takeover. Such a try succeeds, and must not change the row.
     */
    public boolean isLateRepeat(BranchCall call) {
        return call.operation() == Operation.TRY && state == State.CONFIRMED && call.epoch() < epoch;
    }

    /**
     * Checks that the call may act on this row.
     *
     * @throws OtherBranchException if the call has another log, participant or payload
     * @throws RefusedException if the call comes from a replaced coordinator, or if the branch is in doubt
     */
    public void admit(BranchCall call) {
        if (difference.isForeign()) {
            throw new OtherBranchException(call, this);
        }
        if (call.epoch() < epoch && !isLateRepeat(call)) {
            throw new RefusedException(
                    Code.STALE_EPOCH, call + " is stale: a newer coordinator has called with epoch " + epoch);
        }
        if (state.isStopped()) {
            throw new RefusedException(
                    Code.HEURISTIC, call + " " + BranchAdvice.refusal(BranchKey.of(call), notes.stop, false));
        }
        // If a gid runs again with another payload, its try is refused, and its coordinator cancels the branch. That
        // cancel has the other payload too, and may come more than once.
        boolean isCancelled = state == State.CANCELLED && call.operation() == Operation.CANCEL;
        if (!isCancelled && difference == BranchIdentity.Difference.REQUEST) {
            throw new OtherBranchException(call, this);
        }
    }
}
