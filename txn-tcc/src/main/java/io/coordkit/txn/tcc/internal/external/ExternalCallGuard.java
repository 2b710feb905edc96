package io.coordkit.txn.tcc.internal.external;

import io.coordkit.internal.sql.Statements;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.tcc.internal.table.BranchAdvice;
import io.coordkit.txn.tcc.internal.table.BranchKey;
import io.coordkit.txn.tcc.internal.table.BranchNotes.Stop;
import io.coordkit.txn.tcc.internal.table.ExternalCallRow;
import io.coordkit.txn.tcc.internal.table.ExternalCallTable;
import io.coordkit.txn.tcc.internal.table.NotesTable;
import io.coordkit.txn.tcc.internal.table.StepCodecs;
import io.coordkit.txn.tcc.internal.table.TccGuardRow.State;
import io.coordkit.txn.tcc.internal.table.TccGuardTable;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Decides whether an external call is made, and stores what it has done. Each method is one local transaction, which
 * runs before or after the external call. It returns the row as it is then. After a {@link RefusedException}, the caller
 * must roll back. Thread-safe.
 *
 * <h2>The row</h2>
 *
 * A row gets these facts in this order, and none of them changes later:
 *
 * <ol>
 *   <li>The <b>intent</b>, before the first external call. So a cancel that finds no row needs no external call.
 *   <li>The <b>answer</b> to the try. If several calls get one, the first that is stored counts.
 *   <li>The <b>decision</b>, before the first call of the confirm or the cancel. The opposite call is refused from then
 *       on. A cancel may be decided before the answer is known.
 *   <li>The <b>end</b>, after the service has confirmed or cancelled.
 * </ol>
 *
 * <h2>Forgotten keys</h2>
 *
 * No lock and no timeout can stop the call of a paused process. Only the service can, and only while it remembers the
 * key. So the age of the key is checked before each call, and again after it. If the key is too old, the row is marked
 * as in doubt. It then refuses all calls, and is never deleted, until an operator has checked the service.
 *
 * <h2>Operators</h2>
 *
 * An operator's stop cannot hold back a call that has begun either. If that call succeeds before the resolution, the
 * row gets a new revision, so the resolution is rejected. If it succeeds afterwards, the row is marked again.
 */
public final class ExternalCallGuard {
    private final TccGuardTable rows;
    private final ExternalCallTable table;
    private final NotesTable notes;
    private final StepCodecs<?, ?> codecs;
    private final KeyGuarantee guarantee;

    /** @param rows works on the same table */
    public ExternalCallGuard(
            TccGuardTable rows,
            ExternalCallTable table,
            NotesTable notes,
            StepCodecs<?, ?> codecs,
            KeyGuarantee guarantee) {
        this.rows = rows;
        this.table = table;
        this.notes = notes;
        this.codecs = codecs;
        this.guarantee = guarantee;
    }

    /** Stores the intent. The external call must be made if the returned row lacks an answer. */
    public ExternalCallRow beforeTry(Statements sql, BranchCall call) throws SQLException {
        ExternalCallRow row = rows.insert(sql, call, State.TRIED) ? null : table.existing(sql, call);
        if (row == null || row.guard().isNew()) {
            // The service may answer with the reservation of the deleted row. Its cancel could then undo a commit.
            if (rows.mayBeDeleted(sql, call)) {
                throw new RefusedException(Code.LATE_TRY, call + " belongs to a transaction older than the retention");
            }
            table.storeIntent(sql, call);
            return table.existing(sql, call);
        }
        row = admit(sql, call, row);
        if (row.needsAttention() || row.guard().isLateRepeat(call)) {
            return row;
        }
        row.requireNotCancelled(call);
        write(sql, call, row, row.guard().state());
        return row.lacksAnswer() ? requireRemembered(sql, call, row, row.tried()) : row;
    }

    /**
     * Stores the service's answer to a try, whatever the epoch of the call is by now.
     *
     * @param before the row as it was before the external call
     * @param answer empty if the result cannot be stored, although the service has reserved something
     * @return empty if the row has been deleted
     */
    public Optional<ExternalCallRow> afterTry(
            Statements sql, BranchCall call, ExternalCallRow before, Optional<TryReply> answer) throws SQLException {
        ExternalCallRow row = table.find(sql, call).orElse(null);
        if (row == null) {
            return Optional.empty();
        }
        // If a cancel has begun without the result, its retries must send the same data.
        boolean isWanted = guarantee.isAnswerRepeated() || row.decision() == State.TRIED;
        if (row.answer().isEmpty() && answer.isPresent() && isWanted) {
            table.storeAnswer(sql, call, answer.get());
            row = table.existing(sql, call);
        }
        boolean hasReserved = answer.isEmpty() || answer.get().reply() instanceof BranchReply.Done;
        if (hasReserved && needsNoCancel(row)) { // the service has broken its guarantee
            return Optional.of(mark(sql, call, row, Stop.DOUBT));
        }
        row = requireRemembered(sql, call, row, before.tried());
        return Optional.of(hasReserved ? noteIfLate(sql, call, Operation.TRY, before, row) : row);
    }

    /**
     * Stores the decision of a confirm or a cancel. An external call must be made if the returned row is open.
     *
     * @return empty if no try is known
     */
    public Optional<ExternalCallRow> beforeEnd(Statements sql, BranchCall call) throws SQLException {
        State end = State.after(call.operation());
        if (end == State.CANCELLED && rows.insert(sql, call, end)) {
            return Optional.empty();
        }
        ExternalCallRow row = table.find(sql, call).orElse(null);
        if (row == null) {
            rows.requireDeleted(sql, call);
            return Optional.empty();
        }
        row = admit(sql, call, row);
        if (row.needsAttention()) {
            return Optional.of(row);
        }
        requireFit(call, row);
        write(sql, call, row, row.isOpen() && !needsNoCancel(row) ? State.TRIED : end);
        if (row.isOpen() && row.decision() == State.TRIED) {
            table.storeDecision(sql, call, end);
        }
        row = table.existing(sql, call);
        return Optional.of(
                row.isOpen() ? requireRemembered(sql, call, row, row.remembersSince(call.operation())) : row);
    }

    private static void requireFit(BranchCall call, ExternalCallRow row) {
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
     * Checks that an external call without an answer has ended in time.
     *
     * @return empty if the row has been deleted
     */
    public Optional<ExternalCallRow> afterFailure(Statements sql, BranchCall call, Instant since) throws SQLException {
        Optional<ExternalCallRow> row = table.find(sql, call);
        return row.isEmpty() ? row : Optional.of(requireRemembered(sql, call, row.get(), since));
    }

    /**
     * Ends the branch after the service has confirmed or cancelled it, unless that was too late.
     *
     * @param before the row as it was before the external call
     * @return empty if the row has been deleted
     */
    public Optional<ExternalCallRow> afterEnd(Statements sql, BranchCall call, ExternalCallRow before)
            throws SQLException {
        ExternalCallRow row = table.find(sql, call).orElse(null);
        if (row == null) {
            return Optional.empty();
        }
        row = requireRemembered(sql, call, row, before.remembersSince(call.operation()));
        row = noteIfLate(sql, call, call.operation(), before, row);
        if (row.isOpen()) {
            table.storeEnd(sql, call, State.after(call.operation()));
        }
        return Optional.of(row);
    }

    private ExternalCallRow noteIfLate(
            Statements sql, BranchCall call, Operation succeeded, ExternalCallRow before, ExternalCallRow row)
            throws SQLException {
        boolean isSettled = row.notes().settlements != before.notes().settlements;
        if (!isSettled && !row.needsAttention()) {
            return row;
        }
        row.notes().record(row.now(), BranchAdvice.name(succeeded) + " succeeded late");
        return mark(sql, call, row, isSettled ? Stop.LATE_SUCCESS : row.notes().stop);
    }

    /** Also checks an answer that an operator has given, before any vote depends on it. Tools have no codecs. */
    private ExternalCallRow admit(Statements sql, BranchCall call, ExternalCallRow row) throws SQLException {
        row.admit(call);
        if (!row.isOpen() || !row.notes().isUnchecked) {
            return row;
        }
        row.notes().isUnchecked = false;
        Optional<String> refusal = codecs.refusal(row.result());
        if (refusal.isEmpty()) {
            notes.store(sql, BranchKey.of(call), State.TRIED, row.notes());
            return row;
        }
        table.removeAnswer(sql, call);
        row.notes().lastError = refusal.get();
        return mark(sql, call, row, Stop.UNUSABLE_RESULT);
    }

    private void write(Statements sql, BranchCall call, ExternalCallRow row, State state) throws SQLException {
        rows.write(sql, row.withStoredLog(call), state);
        if (row.notes().mustBeRead()) { // the write above has replaced the state that marks such notes
            notes.store(sql, BranchKey.of(call), state, row.notes());
        }
    }

    /** Whether a cancel must retry the try first. */
    public boolean mustRepeatTry(ExternalCallRow row) {
        return guarantee.isAnswerRepeated() && row.lacksAnswer();
    }

    /** A service that only remembers cancels may still accept a late try after it has refused another one. */
    private boolean needsNoCancel(ExternalCallRow row) {
        return guarantee.isAnswerRepeated() && row.isRefused();
    }

    private ExternalCallRow requireRemembered(Statements sql, BranchCall call, ExternalCallRow row, Instant since)
            throws SQLException {
        return Duration.between(since, row.now()).compareTo(guarantee.memory()) < 0
                ? row
                : mark(sql, call, row, Stop.DOUBT);
    }

    private ExternalCallRow mark(Statements sql, BranchCall call, ExternalCallRow row, Stop cause) throws SQLException {
        row.notes().stopFor(cause);
        notes.store(sql, BranchKey.of(call), row.guard().state().stopped(), row.notes());
        return table.existing(sql, call);
    }
}
