package io.coordkit.txn.tcc;

import io.coordkit.CoordException;
import io.coordkit.internal.BoundedClose;
import io.coordkit.internal.CrashSuspects;
import io.coordkit.internal.LogText;
import io.coordkit.internal.Runbook;
import io.coordkit.internal.SecretMasking;
import io.coordkit.internal.Threads;
import io.coordkit.internal.sql.Statements;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.internal.BranchIdentity;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.tcc.BranchNotes.Stop;
import io.coordkit.txn.tcc.TccGuardRow.State;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the repeats of confirms and cancels that fail, and those that kill their process. A first call costs nothing.
 *
 * <p>Before a repeat runs, the process commits its id to the branch's notes. It removes the id if the repeat returns
 * without ending the branch. So the other ids there are those of dead processes, or of processes in which the call
 * still runs. With too many of them, the branch is stopped. If one of these calls returns after all, it continues.
 *
 * <p>Healthy calls die with the guilty one. So a call with a counted death waits for a turn among the
 * {@link CrashSuspects}, and is counted again only when it has that turn. Thread-safe.
 */
final class RepeatedEnds {
    /** The first call is not counted, so one more process may have died. */
    private static final int MAX_DEATHS = CrashSuspects.MAX_DEATHS - 1;

    private static final Duration MAX_CLOSE = Duration.ofSeconds(1);
    private static final Logger log = LoggerFactory.getLogger(GuardedParticipant.class);

    private final String process = UUID.randomUUID().toString();
    private final Set<BranchCall> running = ConcurrentHashMap.newKeySet();
    private final RowTransactions database;
    private final TccGuardColumns layout;
    private final TccGuardTable rows;
    private final NotesTable table;
    private final CrashSuspects suspects = new CrashSuspects();
    private final Threads threads;

    private enum Admission {
        /** The guard answers the call without the application's code. */
        UNCOUNTED,
        COUNTED,
        NEEDS_TURN
    }

    RepeatedEnds(ParticipantRuntime runtime, RowTransactions database, TccGuardColumns layout) {
        this.database = database;
        this.layout = layout;
        this.rows = new TccGuardTable(layout, runtime.name(), runtime.ttl(), runtime.retention());
        this.table = new NotesTable(layout);

        this.threads = runtime.client().threads();
    }

    /** Runs the work for any call. */
    TryReply run(BranchCall call, Supplier<TryReply> work) {
        boolean isEnd = call.operation() == Operation.CONFIRM || call.operation() == Operation.CANCEL;
        // After a takeover, attempts count from 1 again.
        boolean isRepeat = call.attempt() > 1 || call.epoch() > 1;
        return isEnd && isRepeat && layout.hasNotes() ? repeat(call, work) : work.get();
    }

    private TryReply repeat(BranchCall call, Supplier<TryReply> work) {
        try {
            return switch (database.run(call, sql -> admit(sql, call))) {
                case UNCOUNTED -> work.get();
                case COUNTED -> counted(call, work);
                case NEEDS_TURN ->
                    throw new ParticipantBusyException(
                            call + " waits for its turn, because it has not returned in another process", null);
            };
        } finally {
            suspects.leave(call);
        }
    }

    private Admission admit(Statements sql, BranchCall call) throws SQLException {
        TccGuardRow row = rows.find(sql, call).orElse(null);
        if (row == null
                || row.state() != State.TRIED
                || row.difference() != BranchIdentity.Difference.NONE
                || call.epoch() < row.epoch()) {
            return Admission.UNCOUNTED;
        }
        BranchNotes notes = row.notes();
        notes.runners.remove(process);
        notes.decision = State.after(call.operation());
        if (notes.runners.size() >= MAX_DEATHS) {
            notes.stopFor(Stop.DEATHS);
            table.store(sql, BranchKey.of(call), State.TRY_IN_DOUBT, notes);
            return Admission.UNCOUNTED;
        }
        if (!suspects.admit(call, notes.runners.size() + 1)) {
            return Admission.NEEDS_TURN;
        }
        notes.runners.add(process);
        table.store(sql, BranchKey.of(call), State.TRIED, notes);
        return Admission.COUNTED;
    }

    private TryReply counted(BranchCall call, Supplier<TryReply> work) {
        running.add(call);
        try {
            TryReply answer = work.get();
            if (answer.reply() instanceof BranchReply.Refused) {
                returned(call, null);
            }
            return answer;
        } catch (Throwable e) { // whatever the application's code throws, the process has survived it
            returned(call, e);
            throw e;
        } finally {
            running.remove(call);
        }
    }

    private void returned(BranchCall call, @Nullable Throwable failure) {
        try {
            if (database.run(call, sql -> storeReturn(sql, call, failure))) {
                log.error(
                        "{} needs attention: it has failed {} times, and is still repeated. {}. {}",
                        call,
                        BranchNotes.FAILURES_FOR_ATTENTION,
                        Runbook.ofBranch(layout.isOutside()).see(),
                        BranchKey.of(call).whatToDo(layout.isOutside()));
            }
        } catch (CoordException e) { // the next repeat in this process removes its id
            log.debug("{}: the end of this repeat could not be stored", call, e);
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
            Throwable shown = LogText.printable(failure);
            notes.failures++;
            notes.lastError = LogText.brief(SecretMasking.hide(
                    Objects.requireNonNullElse(shown.getCause(), shown).toString()));
        }
        State state = row.state() == State.TRY_IN_DOUBT && notes.stop == Stop.DEATHS ? State.TRIED : row.state();
        table.store(sql, BranchKey.of(call), state, notes);
        return failure != null && state == State.TRIED && notes.failures == BranchNotes.FAILURES_FOR_ATTENTION;
    }

    /** A planned close is no death, even if calls outlast it. */
    void close() {
        if (!running.isEmpty()) {
            BoundedClose.run(threads, "participant", MAX_CLOSE, () -> running.forEach(call -> returned(call, null)));
        }
    }
}
