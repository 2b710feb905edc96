package io.coordkit.txn.tcc;

import io.coordkit.internal.sql.Statements;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.tcc.GuardRow.State;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Decides whether an outside call is made, and stores what it has done. Each method is one local transaction, which
 * runs before or after the outside call. It returns the row as it is then. After a {@link RefusedException}, the caller
 * must roll back. Thread-safe.
 *
 * <h2>The row</h2>
 *
 * A row gets these facts in this order, and none of them changes later:
 *
 * <ol>
 *   <li>The <b>intent</b>, before the first outside call. So a cancel that finds no row needs no outside call.
 *   <li>The <b>answer</b> to the try. If several calls get one, the first that is stored counts.
 *   <li>The <b>decision</b>, before the first call of the confirm or the cancel. The opposite call is refused from then
 *       on. A cancel may be decided before the answer is known.
 *   <li>The <b>end</b>, after the service has confirmed or cancelled.
 * </ol>
 *
 * <h2>Forgotten keys</h2>
 *
 * No lock and no time limit can stop the call of a paused process. Only the service can, and only while it remembers the
 * key. So the age of the key is checked before each call, and again after it. If the key is too old, the row is marked
 * as in doubt. It then refuses all calls, and is never deleted, until an operator has checked the service.
 */
final class OutsideGuard {
    private final GuardTable rows;
    private final OutsideTable table;
    private final OutsideGuarantee guarantee;

    /** @param rows works on the same table */
    OutsideGuard(GuardTable rows, OutsideTable table, OutsideGuarantee guarantee) {
        this.rows = rows;
        this.table = table;
        this.guarantee = guarantee;
    }

    /** Stores the intent. The outside call must be made if the returned row lacks an answer. */
    OutsideRow beforeTry(Statements sql, BranchCall call) throws SQLException {
        OutsideRow row = rows.insert(sql, call, State.TRIED) ? null : table.existing(sql, call);
        if (row == null || row.guard().isNew()) {
            // The service may answer with the reservation of the deleted row. Its cancel could then undo a commit.
            if (rows.mayBeDeleted(sql, call)) {
                throw new RefusedException(Code.LATE_TRY, call + " belongs to a transaction older than the retention");
            }
            table.storeIntent(sql, call);
            return table.existing(sql, call);
        }
        row.admit(call);
        if (row.needsAttention() || row.guard().isLateRepeat(call)) {
            return row;
        }
        row.requireNotCancelled(call);
        rows.write(sql, row.withStoredLog(call), row.guard().state());
        return row.lacksAnswer() ? requireRemembered(sql, call, row, row.tried()) : row;
    }

    /**
     * Stores the service's answer to a try, whatever the epoch of the call is by now.
     *
     * @param answer empty if the result cannot be stored, although the service has reserved something
     * @return empty if the row has been deleted
     */
    Optional<OutsideRow> afterTry(Statements sql, BranchCall call, Instant since, Optional<TryReply> answer)
            throws SQLException {
        OutsideRow row = table.find(sql, call).orElse(null);
        if (row == null) {
            return Optional.empty();
        }
        // If a cancel has begun without the result, its repeats must send the same data.
        boolean isWanted = guarantee.cancelNeedsAnswer() || row.decision() == State.TRIED;
        if (row.answer().isEmpty() && answer.isPresent() && isWanted) {
            table.storeAnswer(sql, call, answer.get());
            row = table.existing(sql, call);
        }
        boolean hasReserved = answer.isEmpty() || answer.get().reply() instanceof BranchReply.Done;
        if (hasReserved && needsNoCancel(row)) { // the service has broken its guarantee
            return Optional.of(mark(sql, call, row));
        }
        return Optional.of(requireRemembered(sql, call, row, since));
    }

    /**
     * Stores the decision of a confirm or a cancel. An outside call must be made if the returned row is open.
     *
     * @return empty if no try is known
     */
    Optional<OutsideRow> beforeEnd(Statements sql, BranchCall call) throws SQLException {
        State end = end(call);
        if (end == State.CANCELLED && rows.insert(sql, call, end)) {
            return Optional.empty();
        }
        OutsideRow row = table.find(sql, call).orElse(null);
        if (row == null) {
            Guard.requireDeleted(rows, sql, call);
            return Optional.empty();
        }
        row.admit(call);
        if (row.needsAttention()) {
            return Optional.of(row);
        }
        requireFit(call, row);
        rows.write(sql, row.withStoredLog(call), row.isOpen() && !needsNoCancel(row) ? State.TRIED : end);
        if (row.isOpen() && row.decision() == State.TRIED) {
            table.storeDecision(sql, call, end);
        }
        row = table.existing(sql, call);
        return Optional.of(
                row.isOpen() ? requireRemembered(sql, call, row, row.remembersSince(call.operation())) : row);
    }

    private static void requireFit(BranchCall call, OutsideRow row) {
        boolean confirms = call.operation() == Operation.CONFIRM;
        if (row.isBoundFor(confirms ? State.CANCELLED : State.CONFIRMED)) {
            throw new RefusedException(
                    Code.WRONG_STATE, call + " found its branch " + (confirms ? "cancelled" : "confirmed"));
        }
        if (confirms && row.isOpen() && (row.lacksAnswer() || row.isRefused())) {
            throw new RefusedException(Code.WRONG_STATE, call + " found no successful try to confirm");
        }
    }

    /**
     * Checks that an outside call has ended in time. Ends the branch if the call has confirmed or cancelled it.
     *
     * @return empty if the row has been deleted
     */
    Optional<OutsideRow> afterCall(Statements sql, BranchCall call, Instant since, boolean hasEnded)
            throws SQLException {
        OutsideRow row = table.find(sql, call).orElse(null);
        if (row == null) {
            return Optional.empty();
        }
        row = requireRemembered(sql, call, row, since);
        if (hasEnded && row.isOpen()) {
            table.storeEnd(sql, call, end(call));
        }
        return Optional.of(row);
    }

    /** Whether a cancel must repeat the try first. */
    boolean mustRepeatTry(OutsideRow row) {
        return guarantee.cancelNeedsAnswer() && row.lacksAnswer();
    }

    /** A service that only remembers cancels may still accept a late try after it has refused another one. */
    private boolean needsNoCancel(OutsideRow row) {
        return guarantee.cancelNeedsAnswer() && row.isRefused();
    }

    private OutsideRow requireRemembered(Statements sql, BranchCall call, OutsideRow row, Instant since)
            throws SQLException {
        return Duration.between(since, row.now()).compareTo(guarantee.memory()) < 0 ? row : mark(sql, call, row);
    }

    private OutsideRow mark(Statements sql, BranchCall call, OutsideRow row) throws SQLException {
        if (!row.needsAttention()) {
            rows.doubt(sql, call, true);
        }
        return table.existing(sql, call);
    }

    private static State end(BranchCall call) {
        return call.operation() == Operation.CONFIRM ? State.CONFIRMED : State.CANCELLED;
    }
}
