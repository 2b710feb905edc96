package io.coordkit.txn.tcc;

import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.internal.sql.Statements;
import io.coordkit.txn.core.internal.participant.CrashCounter;
import io.coordkit.txn.core.internal.participant.CrashCounter.Admission;
import io.coordkit.txn.internal.BranchIdentity;
import io.coordkit.txn.internal.FailureText;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.tcc.internal.table.BranchKey;
import io.coordkit.txn.tcc.internal.table.BranchNotes;
import io.coordkit.txn.tcc.internal.table.BranchNotes.Stop;
import io.coordkit.txn.tcc.internal.table.NotesTable;
import io.coordkit.txn.tcc.internal.table.RowTransactions;
import io.coordkit.txn.tcc.internal.table.TccGuardColumns;
import io.coordkit.txn.tcc.internal.table.TccGuardRow;
import io.coordkit.txn.tcc.internal.table.TccGuardRow.State;
import io.coordkit.txn.tcc.internal.table.TccGuardTable;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the retries of confirms and cancels that fail, and stores the counts of a {@link CrashCounter} for them.
 *
 * <p>Before a retry runs, the process commits its ID to the branch's notes. It removes the ID if the retry returns
 * without ending the branch. The IDs of {@link ClosedProcesses} are removed by the next retry. With too many other
 * IDs, the branch is stopped. If one of these calls returns after all, it continues. Thread-safe.
 */
final class ConfirmCancelCrashCounts implements CrashCounter.Counts<BranchCall> {
    private static final Logger log = LoggerFactory.getLogger(GuardedParticipant.class);

    private final String process = UUID.randomUUID().toString();
    private final RowTransactions database;
    private final TccGuardColumns layout;
    private final TccGuardTable rows;
    private final NotesTable table;
    private final ClosedProcesses closes;
    private final CrashCounter<BranchCall> crashes;

    ConfirmCancelCrashCounts(
            ParticipantRuntime runtime, RowTransactions database, TccGuardColumns layout, ClosedProcesses closes) {
        this.database = database;
        this.layout = layout;
        this.rows = new TccGuardTable(layout, runtime.name(), runtime.ttl(), runtime.retention());
        this.table = new NotesTable(layout);
        this.closes = closes;
        this.crashes = new CrashCounter<>(this, runtime.client().threads());
    }

    /** Runs the work for any call. */
    TryReply run(BranchCall call, Supplier<TryReply> work) {
        boolean isEnd = call.operation() == Operation.CONFIRM || call.operation() == Operation.CANCEL;
        // After a takeover, attempts count from 1 again.
        boolean isRepeat = call.attempt() > 1 || call.epoch() > 1;
        // The guard itself refuses the calls of a stopped branch.
        return isEnd && isRepeat ? crashes.repeat(call, work).orElseGet(work) : work.get();
    }

    @Override
    public Admission admit(BranchCall call, IntFunction<Admission> rule) {
        return database.run(call, sql -> admit(sql, call, rule));
    }

    private Admission admit(Statements sql, BranchCall call, IntFunction<Admission> rule) throws SQLException {
        TccGuardRow row = rows.find(sql, call).orElse(null);
        if (row == null
                || row.state() != State.TRIED
                || row.difference() != BranchIdentity.Difference.NONE
                || call.epoch() < row.epoch()) {
            return Admission.UNCOUNTED;
        }
        BranchNotes notes = row.notes();
        notes.runners.remove(process);
        closes.among(sql, notes.runners).forEach(notes.runners::remove);
        notes.decision = State.after(call.operation());
        Admission admission = rule.apply(notes.runners.size());
        if (admission == Admission.STOPPED) {
            notes.stopFor(Stop.DEATHS);
            table.store(sql, BranchKey.of(call), State.TRY_IN_DOUBT, notes);
        } else if (admission == Admission.COUNTED) {
            notes.runners.add(process);
            table.store(sql, BranchKey.of(call), State.TRIED, notes);
        }
        return admission;
    }

    /** A success needs no write, because the calls of an ended branch are not counted. */
    @Override
    public void answered(BranchCall call, TryReply answer) {
        if (answer.reply() instanceof BranchReply.Refused) {
            database.run(call, sql -> storeReturn(sql, call, null));
        }
    }

    @Override
    public void failed(BranchCall call, Throwable failure) {
        if (database.run(call, sql -> storeReturn(sql, call, failure))) {
            log.error(
                    "{} needs attention: it has failed {} times, and is still repeated. {}. {}",
                    call,
                    BranchNotes.FAILURES_FOR_ATTENTION,
                    Runbook.ofBranch(layout.isExternal()).see(),
                    BranchKey.of(call).whatToDo(layout.isExternal()));
        }
    }

    /**
     * An external call does not lock its row, so the ID is also removed at once. That resumes a branch which was
     * stopped because its call hung in several processes.
     */
    @Override
    public void closed(List<BranchCall> calls) {
        if (closes.found().isUsable()) {
            database.database().call(RowTransactions.AFTER_CONTENTION, sql -> closes.add(sql, process));
        } else if (!layout.isExternal()) {
            log.warn(
                    "This close may count as a death for {}. {}",
                    calls.get(0),
                    closes.found().lack().orElseThrow());
        }
        if (layout.isExternal() || !closes.found().isUsable()) {
            calls.forEach(call ->
                    crashes.takeBack(call, () -> database.run(call, sql -> storeReturn(sql, call, null))));
        }
    }

    /** Returns whether the branch begins to need attention. */
    private boolean storeReturn(Statements sql, BranchCall call, @Nullable Throwable failure) throws SQLException {
        TccGuardRow row = rows.find(sql, call).orElse(null);
        if (row == null || !row.notes().runners.remove(process)) {
            return false;
        }
        BranchNotes notes = row.notes();
        if (failure != null) {
            notes.failures++;
            notes.lastError = LogText.brief(FailureText.of(failure));
        }
        State state = row.state() == State.TRY_IN_DOUBT && notes.stop == Stop.DEATHS ? State.TRIED : row.state();
        table.store(sql, BranchKey.of(call), state, notes);
        return failure != null && state == State.TRIED && notes.failures == BranchNotes.FAILURES_FOR_ATTENTION;
    }

    void close() {
        crashes.close();
    }
}
