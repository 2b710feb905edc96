package io.coordkit.txn.tcc;

import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.runner.LocalTransaction;
import io.coordkit.lock.MultiHold;
import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.internal.participant.ParticipantEntry;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.tcc.StepHandles.Business;
import io.coordkit.txn.tcc.internal.table.BranchKey;
import io.coordkit.txn.tcc.internal.table.StepCodecs;
import io.coordkit.txn.tcc.internal.table.TccGuardRow;
import io.coordkit.txn.tcc.internal.table.TccGuardTable;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the business logic of a call has to run. The guard works inside the participant's local transaction.
 *
 * <h2>The row</h2>
 *
 * Each branch has one row in the guard table, with its last operation, the hash of the payload, and the highest epoch.
 * The epoch is a number in each call. It rises when another coordinator takes over the transaction. Try and cancel
 * first insert the row or, if it exists, increase its counter {@code seen}. The primary key makes concurrent calls wait
 * for each other before any of them has read the row. Confirm and cancel change the row only if it is tried and admits
 * the call. So the usual try and the usual confirm each take one statement. Only if that statement does not find the
 * usual state, the guard reads and locks the row.
 *
 * <table>
 * <caption>What happens at a call, by the state of its branch</caption>
 * <tr><th></th><th>no row</th><th>tried</th><th>confirmed</th><th>cancelled</th></tr>
 * <tr><td>try</td><td>run</td><td>done</td><td>done</td><td>late</td></tr>
 * <tr><td>confirm</td><td>wrong, or old</td><td>run</td><td>done</td><td>wrong</td></tr>
 * <tr><td>cancel</td><td>record only</td><td>run</td><td>wrong</td><td>done</td></tr>
 * </table>
 *
 * <p>In the table, "run" means that the business logic runs. "Done" and "record only" mean that the call succeeds
 * without it. "Late" and "wrong" mean that the call is refused.
 *
 * <p>The row's key is only the gid and the number. So a call can meet the row of another log, participant or request;
 * see {@code OtherBranchException}.
 *
 * <p>A confirm without a row is old if the transaction's deadline is older than the retention. The branch was confirmed
 * then, and its row was deleted. So the call succeeds. Rows of tried branches are never deleted.
 *
 * <p>A try is late if the cancel of its branch came first. It is refused, because its reservation would never be given
 * back. To recognise late tries, a cancel without a try also writes a row. A refusal rolls back the local transaction,
 * including the counter.
 *
 * <p>If the try returns a result, the last statement stores it in the row. Duplicate tries, the confirm and the cancel
 * read it from there. It stays until the row is deleted.
 *
 * <p>A branch is in doubt if a stored procedure has committed in the middle of an operation. The operation may then be
 * done in part. So the branch refuses every call, and an operator must check it. The same applies if its confirm or
 * cancel is stopped; see {@link ConfirmCancelCrashCounts}.
 *
 * <p>Thread-safe if the participant is. Sources: the sub-transaction barrier of DTM, which has one row for each
 * operation; the epochs of Lamport's Paxos, as a fence against a replaced coordinator.
 */
final class TccGuard<Q, R> {
    private static final TryReply DONE = TryReply.of(new BranchReply.Done());

    private final ParticipantEntry entry;
    private final TccGuardTable table;
    private final TccSteps<Q, R> steps;
    private final StepCodecs<Q, R> codecs;
    private final Set<String> homes;
    private final Children children;
    private final StepHandles handles = new StepHandles();

    /** @param homes the names of the logs that the participant can ask for outcomes; empty if it asks none */
    TccGuard(
            ParticipantEntry entry,
            TccGuardTable table,
            TccSteps<Q, R> steps,
            StepCodecs<Q, R> codecs,
            Set<String> homes,
            Children children) {
        this.children = children;
        this.homes = Set.copyOf(homes);
        this.entry = entry;
        this.table = table;
        this.steps = steps;
        this.codecs = codecs;
    }

    boolean hasResults() {
        return codecs.hasResults();
    }

    Q request(BranchCall call) {
        return codecs.request(call);
    }

    /**
     * Carries out the call, unless it is refused.
     *
     * @param holds the locks around the step; null if there are none
     * @throws RefusedException if the call is refused; the caller must roll back
     */
    TryReply carryOut(LocalTransaction local, BranchCall call, @Nullable MultiHold holds) throws SQLException {
        TryReply reply = switch (call.operation()) {
            case TRY -> reserve(local, call, holds).map(TryReply::done).orElse(DONE);
            case CONFIRM -> confirm(local, call);
            case CANCEL -> cancel(local, call);
            case CAN_COMMIT, PRE_COMMIT -> throw notThreePhase(call);
        };
        if (holds != null) {
            local.last(holds::check);
        }
        return reply;
    }

    static RefusedException notThreePhase(BranchCall call) {
        return new RefusedException(
                Code.UNSUPPORTED, call + " came to a participant that does not support three-phase commits");
    }

    /** Refuses a try whose log the participant cannot ask. One that asks none refuses only the tries of parents. */
    static void requireHome(Set<String> homes, BranchCall call) {
        String home = call.origin().home();
        if (!homes.contains(home) && ChildId.isOfChild(call.origin())) {
            throw new RefusedException(
                    Code.UNSUPPORTED,
                    call + " comes from a try in service '" + home
                            + "', which this participant cannot ask for the outcome. Add asks(\"" + home
                            + "\", url, access) to the participant, or set coordkit.participants.logs." + home
                            + ".url");
        }
        if (!homes.isEmpty() && !homes.contains(home)) {
            throw new RefusedException(
                    Code.UNSUPPORTED,
                    call + " comes from log '" + home
                            + "', which this participant cannot ask for the outcome. It can only ask " + homes
                            + ". Correct the log's name on the coordinators, by name(...) of Coordkit.on, home(...) or the setting"
                            + " coordkit.tcc.home, or add asks(...) for that log to the participant");
        }
    }

    private Optional<Payload> reserve(LocalTransaction local, BranchCall call, @Nullable MultiHold holds)
            throws SQLException {
        requireHome(homes, call);
        TccGuardRow row = local.insertFirst(() -> table.insert(local.sql(), call, TccGuardRow.State.TRIED))
                ? null
                : table.existing(local.sql(), call);
        if (row == null || row.isNew()) {
            return runTry(local, call, holds);
        }
        row.admit(call);
        if (row.state() == TccGuardRow.State.CANCELLED) {
            throw new RefusedException(Code.LATE_TRY, call + " came after the cancel of its branch");
        }
        if (!row.isLateRepeat(call)) {
            table.write(local.sql(), call, row.state());
        }
        return storedResult(local, call);
    }

    private Optional<Payload> runTry(LocalTransaction local, BranchCall call, @Nullable MultiHold holds)
            throws SQLException {
        ChildCalls calls = new ChildCalls(children, local, call);
        Business<R> logic = lent -> steps.onTry(new StepContext(call, lent, holds, calls), codecs.request(call));
        Optional<R> returned = entry.refusingForbidden(call, () -> calls.around(() -> lend(local, call, logic)));
        Optional<Payload> result = codecs.write(call, returned.orElse(null));
        if (result.isPresent()) {
            table.storeResult(local, call, result.get());
        }
        return result;
    }

    /** Participants without results never use the column, so their table need not have it. */
    private Optional<Payload> storedResult(LocalTransaction local, BranchCall call) throws SQLException {
        return hasResults() ? usable(table.result(local.sql(), call)) : Optional.empty();
    }

    private Optional<Payload> usable(TccGuardTable.Result stored) {
        Optional<String> refusal = stored.notes().isUnchecked ? codecs.refusal(stored.bytes()) : Optional.empty();
        if (refusal.isPresent()) {
            throw new UnusableResultException(refusal.get(), stored.notes().revision);
        }
        return stored.bytes();
    }

    private TryReply confirm(LocalTransaction local, BranchCall call) throws SQLException {
        return end(local, call, () -> table.findToConfirm(local.sql(), call), steps::onConfirm);
    }

    /** @param read reads the row in the unusual cases; empty if it was deleted */
    private TryReply end(
            LocalTransaction local,
            BranchCall call,
            Statements.Call<Optional<TccGuardRow>> read,
            TccSteps.End<Q, R> step)
            throws SQLException {
        Optional<TccGuardTable.Result> usual = children.orphans().mayExist(call)
                ? Optional.empty() // the update would not change the row of a parent
                : table.endTried(local.sql(), call, TccGuardRow.State.after(call.operation()), hasResults());
        if (usual.isPresent()) {
            mustNotRefuse(local, call, step, usable(usual.get()));
            return DONE;
        }
        TccGuardRow row = read.run().orElse(null); // the try may have committed after the update found no row
        if (row == null) {
            return DONE;
        }
        TryReply reply = endRow(local, call, row);
        if (row.state() == TccGuardRow.State.TRIED) {
            mustNotRefuse(local, call, step, storedResult(local, call));
        }
        return reply;
    }

    /** Stores the end in a row that this transaction has locked, unless the call is refused. */
    private TryReply endRow(LocalTransaction local, BranchCall call, TccGuardRow row) throws SQLException {
        row.admit(call);
        TccGuardRow.State end = TccGuardRow.State.after(call.operation());
        if (row.state() != TccGuardRow.State.TRIED && row.state() != end) {
            throw new RefusedException(
                    Code.WRONG_STATE,
                    call + " found its branch " + (end == TccGuardRow.State.CONFIRMED ? "cancelled" : "confirmed"));
        }
        table.write(local.sql(), call, end);
        return row.notes().hasChildren ? ChildEnds.CHILDREN_FOLLOW : DONE;
    }

    /**
     * Confirms several branches by one call of the business logic. Call this only if the steps are {@link TccListSteps}.
     *
     * @param name names the calls in messages
     * @return false unless all branches are in the usual state. The business logic has not run then, and the caller must
     *     roll back
     */
    boolean confirmAll(LocalTransaction local, String name, List<BranchCall> calls) throws SQLException {
        if (!table.confirmTried(local.sql(), calls)) {
            return false;
        }
        Map<BranchKey, TccGuardTable.Result> results = hasResults() ? table.results(local.sql(), calls) : Map.of();
        List<ConfirmList.Item<Q, R>> items = new ArrayList<>();
        for (BranchCall call : calls) {
            Optional<Payload> stored =
                    hasResults() ? usable(Objects.requireNonNull(results.get(BranchKey.of(call)))) : Optional.empty();
            items.add(new ConfirmList.Item<>(call, codecs.request(call), codecs.read(call, stored)));
            local.protect((sql, inDoubt) -> table.doubt(sql, call, inDoubt));
        }
        local.lend(connection -> handles.run(local, connection, name, lent -> {
            ((TccListSteps<Q, R>) steps).onConfirmList(new ConfirmList<>(lent, items));
            return null;
        }));
        return true;
    }

    /** Inserts first, because on MySQL an update of a missing row would lock the gap, and stop other branches. */
    private TryReply cancel(LocalTransaction local, BranchCall call) throws SQLException {
        return table.insert(local.sql(), call, TccGuardRow.State.CANCELLED)
                ? DONE
                : end(local, call, () -> Optional.of(table.existing(local.sql(), call)), steps::onCancel);
    }

    /**
     * Carries out a confirm or cancel that needs no business logic. Returns empty, and leaves the branch open, for any
     * other.
     */
    Optional<TryReply> endWithoutLogic(LocalTransaction local, BranchCall call) throws SQLException {
        if (call.operation() == Operation.CANCEL && table.insert(local.sql(), call, TccGuardRow.State.CANCELLED)) {
            return Optional.of(DONE);
        }
        TccGuardRow row = table.findToConfirm(local.sql(), call).orElse(null);
        if (row == null) {
            return Optional.of(DONE);
        }
        row.admit(call);
        return row.state() == TccGuardRow.State.TRIED ? Optional.empty() : Optional.of(endRow(local, call, row));
    }

    /**
     * Runs the business logic of a confirm or cancel. If the logic refuses, this counts as a failure, and the call is
     * retried.
     */
    private void mustNotRefuse(
            LocalTransaction local, BranchCall call, TccSteps.End<Q, R> step, Optional<Payload> stored)
            throws SQLException {
        R result = codecs.read(call, stored);
        try {
            lend(local, call, lent -> {
                step.run(new StepContext(call, lent, null, null), codecs.request(call), result);
                return result;
            });
        } catch (RefusedException e) {
            throw new TxnException(call + " was refused by the participant; only a try may be refused", e);
        }
    }

    private Optional<R> lend(LocalTransaction local, BranchCall call, Business<R> business) throws SQLException {
        local.protect((sql, inDoubt) -> table.doubt(sql, call, inDoubt));
        return local.lend(connection -> handles.run(local, connection, call, business));
    }
}
