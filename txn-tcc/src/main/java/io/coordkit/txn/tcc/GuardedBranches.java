package io.coordkit.txn.tcc;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.hook.HookRunner;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.runner.UserCodeRunner;
import io.coordkit.lock.MultiHold;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.internal.participant.GuardedCalls;
import io.coordkit.txn.core.internal.participant.ParticipantEntry;
import io.coordkit.txn.core.internal.participant.UndoableStep;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.tcc.internal.admin.SqlBranchAdmin;
import io.coordkit.txn.tcc.internal.table.ChildTable;
import io.coordkit.txn.tcc.internal.table.NotesTable;
import io.coordkit.txn.tcc.internal.table.OtherBranchException;
import io.coordkit.txn.tcc.internal.table.RowTransactions;
import io.coordkit.txn.tcc.internal.table.StepCodecs;
import io.coordkit.txn.tcc.internal.table.TccGuardColumns;
import io.coordkit.txn.tcc.internal.table.TccGuardTable;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs each call in one local transaction with its {@link TccGuard}, and retries it after a deadlock. Thread-safe. */
final class GuardedBranches implements ParticipantBranches {
    private static final Logger log = LoggerFactory.getLogger(GuardedParticipant.class);

    private final String name;
    private final ParticipantEntry entry;
    private final HookRunner hook;
    private final UserCodeRunner runner;
    private final UserCodeRunner plain;
    private final TccGuard<?, ?> guard;
    private final ReservationTable reservations;
    private final GuardedCalls calls;
    private final ReservationSweeper sweeper;
    private final ConfirmCancelCrashCounts retries;
    private final BranchAdmin admin;
    private final NotesTable notes;
    private final Children children;

    private <Q, R> GuardedBranches(
            ParticipantRuntime runtime,
            UserCodeRunner runner,
            Tables tables,
            TccSteps<Q, R> steps,
            StepCodecs<Q, R> codecs) {
        ParticipantTables found = tables.guard();
        TccGuardColumns layout = found.layout();
        this.name = runtime.name();
        this.entry = runtime.entry();
        this.hook = runtime.client().hook();
        this.runner = runner;
        this.plain = runner.withoutFramework();

        this.reservations = new ReservationTable(layout, runtime.name());
        this.calls = new GuardedCalls(reservations.turns());
        RowTransactions rows = new RowTransactions(runner.executor(), reservations.turns());
        this.retries = new ConfirmCancelCrashCounts(runtime, rows, layout, found.closes());
        this.admin = new SqlBranchAdmin(
                rows, layout, GuardedParticipant.class, name, codecs.settledResults(), Optional.of(tables.children()));
        this.notes = new NotesTable(layout);
        this.children = Children.open(runtime, rows, notes, tables.children());
        this.guard = new TccGuard<>(
                entry,
                new TccGuardTable(layout, name, runtime.ttl(), runtime.retention()),
                steps,
                codecs,
                runtime.homes().keySet(),
                children);
        this.sweeper = ReservationSweeper.of(runtime, runner.executor(), reservations, this);
    }

    private record Tables(ParticipantTables guard, ChildTable children) {}

    static <Q, R> ParticipantBranches open(ParticipantRuntime runtime, TccSteps<Q, R> steps, StepCodecs<Q, R> codecs) {
        ApplicationFramework framework = steps instanceof ApplicationFramework.Source given
                ? given.framework()
                : ApplicationFramework.onClassPath();
        Class<?> methods = steps instanceof TccListSteps ? TccListSteps.class : TccSteps.class;
        framework.requireSynchronous("Participant '" + runtime.name() + "'", steps, methods);
        Tables found = runtime.client().start(runtime.schema(), (session, tables) -> {
            TableState table = tables.open(session, TccGuardTable.NAME, GuardedParticipant.class);
            session.dialect().lockWait(session).ifPresent(wait -> GuardedCalls.warnIfLong(wait, runtime.client()));
            return new Tables(
                    new ParticipantTables(
                            TccGuardColumns.checked(session.dialect(), table, runtime.name(), codecs.hasResults()),
                            ClosedProcesses.open(session, tables, table)),
                    new ChildTable(
                            tables.beside(table.table()).open(session, ChildTable.NAME, GuardedParticipant.class)));
        });
        UserCodeRunner runner = new UserCodeRunner(runtime.client(), framework);
        runner.requireUsable();
        runner.reserve();
        GuardedBranches branches = new GuardedBranches(runtime, runner, found, steps, codecs);
        if (steps instanceof TccListSteps) {
            runtime.entry()
                    .groupConfirms(new ListConfirms(
                            runtime,
                            runner,
                            branches.guard,
                            branches.calls,
                            branches.reservations.turns(),
                            found.guard().layout()));
        }
        branches.sweeper.start();
        return branches;
    }

    @Override
    public boolean hasResults() {
        return guard.hasResults();
    }

    @Override
    public List<Reservation> reservations(int limit) {
        return runner.executor().call(GuardedCalls.AFTER_CONTENTION, sql -> reservations.open(sql, limit));
    }

    @Override
    public TryReply answer(BranchCall call, @Nullable MultiHold holds) {
        if (call.operation() != Operation.CONFIRM) { // a cancel adds a row if its try has not arrived
            sweeper.rowAdded();
        }
        TryReply answer =
                retries.run(call, () -> calls.run(call, call.gid(), call.branch(), () -> carryOut(call, holds)));
        if (call.operation() == Operation.TRY
                && answer.reply() instanceof BranchReply.Refused refused
                && children.orphans().mayExist(call)) {
            makeFinal(call, refused);
        }
        return answer;
    }

    /**
     * Once no retry can adopt the children of a refused try, they can be cancelled. The root's cancel may go to another
     * process.
     */
    private void makeFinal(BranchCall tried, BranchReply.Refused refused) {
        try {
            var _ = endWithoutLogic(Orphans.cancelOf(tried, refused.reason()));
        } catch (TxnException e) {
            log.debug("{}: its children stay reserved until they ask", tried, e);
        }
    }

    @Override
    public Optional<TryReply> endWithoutLogic(BranchCall call) {
        sweeper.rowAdded();
        return calls.run(call, call.gid(), call.branch(), () -> {
            try {
                return plain.run(call.gid(), local -> guard.endWithoutLogic(local, call));
            } catch (RefusedException e) {
                return Optional.of(TryReply.of(e.toReply()));
            } catch (OtherBranchException e) {
                return Optional.of(answerToOther(call, e));
            }
        });
    }

    @Override
    public CompletableFuture<TryReply> withChildren(BranchCall call, CompletableFuture<TryReply> own) {
        return children.ends().after(call, own);
    }

    private TryReply carryOut(BranchCall call, @Nullable MultiHold holds) throws SQLException {
        Statements.Call<TryReply> step = () -> runner.run(call.gid(), local -> guard.carryOut(local, call, holds));
        Statements.Call<TryReply> transaction =
                call.operation() == Operation.TRY ? () -> UndoableStep.runTry(call, step::run) : step;
        try {
            return hook.hasHook() ? inHook(call, transaction) : transaction.run();
        } catch (RefusedException e) {
            return TryReply.of(e.toReply());
        } catch (UnusableResultException e) {
            return runner.executor()
                    .call(GuardedCalls.AFTER_CONTENTION, sql -> sql.inTransaction(() -> e.stop(sql, notes, call)));
        } catch (OtherBranchException e) {
            return answerToOther(call, e);
        }
    }

    private TryReply answerToOther(BranchCall call, OtherBranchException other) {
        return other.answer(
                call,
                () -> runner.executor().call(GuardedCalls.AFTER_CONTENTION, sql -> reservations.makeDue(sql, call)));
    }

    private TryReply inHook(BranchCall call, Statements.Call<TryReply> transaction) throws SQLException {
        // If the hook has kept the try from running, it would also keep the cancel from ever ending.
        if (call.operation() == Operation.CANCEL) {
            Optional<TryReply> ended = plain.run(call.gid(), local -> guard.endWithoutLogic(local, call));
            if (ended.isPresent()) {
                return ended.get();
            }
        }
        return hook.run(
                name,
                call.gid(),
                () -> guard.request(call),
                () -> call.operation() == Operation.TRY
                        ? entry.refusingForbidden(call, transaction)
                        : transaction.run());
    }

    @Override
    public BranchAdmin admin() {
        return admin;
    }

    @Override
    public void close() {
        sweeper.stop();
        children.ends().close();
        retries.close();
        runner.release();
    }
}
