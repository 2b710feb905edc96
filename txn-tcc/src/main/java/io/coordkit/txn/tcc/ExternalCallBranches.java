package io.coordkit.txn.tcc;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.lock.MultiHold;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.internal.CallFailedException;
import io.coordkit.txn.internal.NamedLogs;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.tcc.internal.admin.SqlBranchAdmin;
import io.coordkit.txn.tcc.internal.external.ExternalCallGuard;
import io.coordkit.txn.tcc.internal.external.InFlightExternalCalls;
import io.coordkit.txn.tcc.internal.table.ExternalCallTable;
import io.coordkit.txn.tcc.internal.table.KeySalt;
import io.coordkit.txn.tcc.internal.table.NotesTable;
import io.coordkit.txn.tcc.internal.table.OtherBranchException;
import io.coordkit.txn.tcc.internal.table.RowTransactions;
import io.coordkit.txn.tcc.internal.table.StepCodecs;
import io.coordkit.txn.tcc.internal.table.TccGuardColumns;
import io.coordkit.txn.tcc.internal.table.TccGuardTable;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The branches of a participant that calls an external service; see {@link GuardedParticipant#outside}. Thread-safe. */
final class ExternalCallBranches implements ParticipantBranches {
    private final SqlExecutor database;
    private final ReservationTable reservations;
    private final ExternalCalls<?, ?> calls;
    private final boolean hasResults;
    private final Set<String> homes;
    private final ReservationSweeper sweeper;
    private final ConfirmCancelCrashCounts retries;
    private final BranchAdmin admin;
    private final RowTransactions rows;
    private final InFlightExternalCalls running;

    private <Q, R> ExternalCallBranches(
            ParticipantRuntime runtime,
            ParticipantTables found,
            OutsideSteps<Q, R> steps,
            StepCodecs<Q, R> codecs,
            KeyGuarantee guarantee) {
        TccGuardColumns layout = found.layout();
        database = runtime.client().sqlExecutor(ConnectionUse.STATEMENTS, StatementTimeouts.MINUTE);
        reservations = new ReservationTable(layout, runtime.name());
        rows = new RowTransactions(database, reservations.turns());
        retries = new ConfirmCancelCrashCounts(runtime, rows, layout, found.closes());
        admin = new SqlBranchAdmin(
                rows, layout, OutsideSteps.class, runtime.name(), codecs.settledResults(), Optional.empty());
        ExternalCallGuard guard = new ExternalCallGuard(
                new TccGuardTable(layout, runtime.name(), runtime.ttl(), runtime.retention()),
                new ExternalCallTable(layout, runtime.name()),
                new NotesTable(layout),
                codecs,
                guarantee);
        running = new InFlightExternalCalls(rows, new NotesTable(layout));
        calls = new ExternalCalls<>(runtime, rows, guard, steps, codecs, layout.salt(), running);
        hasResults = codecs.hasResults();
        homes = runtime.homes().keySet();
        sweeper = ReservationSweeper.of(runtime, database, reservations, this);
    }

    static <Q, R> Opener opener(OutsideSteps<Q, R> steps, StepCodecs<Q, R> codecs, KeyGuarantee guarantee) {
        return new Opener() {
            @Override
            public ParticipantBranches open(ParticipantRuntime runtime) {
                ApplicationFramework.onClassPath()
                        .requireSynchronous("Participant '" + runtime.name() + "'", steps, OutsideSteps.class);
                ParticipantTables found = runtime.client().start(runtime.schema(), (sql, tables) -> {
                    TableState table = tables.open(sql, ExternalCallTable.NAME, OutsideSteps.class);
                    TccGuardColumns layout = TccGuardColumns.checked(
                                    sql.dialect(), table, runtime.name(), codecs.hasResults())
                            .with(KeySalt.open(sql, tables, table, OutsideSteps.class));
                    return new ParticipantTables(layout, ClosedProcesses.open(sql, tables, table));
                });
                found.layout().salt().require(runtime.name());
                if (runtime.homes().containsKey(NamedLogs.UNNAMED)) {
                    found.layout().salt().requireScope(NamedLogs.UNNAMED);
                }
                ExternalCallBranches branches = new ExternalCallBranches(runtime, found, steps, codecs, guarantee);
                branches.database.reserve();
                branches.sweeper.start();
                return branches;
            }

            @Override
            public boolean runsInTransaction() {
                return false;
            }
        };
    }

    @Override
    public TryReply answer(BranchCall call, @Nullable MultiHold holds) {
        if (call.operation() != Operation.CONFIRM) {
            sweeper.rowAdded();
        }
        return running.inTurn(call, () -> retries.run(call, () -> carryOut(call)));
    }

    @Override
    public boolean isOvertaken(BranchCall call) {
        return running.isOvertaken(call);
    }

    private TryReply carryOut(BranchCall call) {
        try {
            return switch (call.operation()) {
                case TRY -> {
                    TccGuard.requireHome(homes, call);
                    yield calls.reserve(call);
                }
                case CONFIRM, CANCEL -> calls.end(call);
                case CAN_COMMIT, PRE_COMMIT -> throw TccGuard.notThreePhase(call);
            };
        } catch (RefusedException e) {
            return TryReply.of(e.toReply());
        } catch (OtherBranchException e) {
            return e.answer(call, () -> rows.run(call, sql -> reservations.makeDue(sql, call)));
        } catch (TxnException e) {
            throw e;
        } catch (RuntimeException e) { // from a codec
            throw new CallFailedException(call + " failed", e);
        }
    }

    @Override
    public boolean hasResults() {
        return hasResults;
    }

    @Override
    public List<Reservation> reservations(int limit) {
        return database.call(RowTransactions.AFTER_CONTENTION, sql -> reservations.open(sql, limit));
    }

    @Override
    public BranchAdmin admin() {
        return admin;
    }

    @Override
    public void close() {
        sweeper.stop();
        retries.close();
        database.release();
    }
}
