package io.coordkit.txn.tcc;

import io.coordkit.internal.Framework;
import io.coordkit.internal.PurgePace;
import io.coordkit.internal.sql.Table;
import io.coordkit.jdbc.internal.runner.UserCodeRunner;
import io.coordkit.lock.MultiHold;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.core.internal.GuardedCalls;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs each call in one local transaction with its {@link Guard}, and repeats it after a deadlock. Thread-safe. */
final class GuardedBranches implements Branches {
    private final UserCodeRunner runner;
    private final Guard<?, ?> guard;
    private final ReservationTable reservations;
    private final PurgePace pace;
    private final GuardedCalls calls;
    private final ReservationSweeper sweeper;

    private GuardedBranches(
            ParticipantRuntime runtime,
            UserCodeRunner runner,
            Guard<?, ?> guard,
            ReservationTable reservations,
            PurgePace pace) {
        this.runner = runner;
        this.guard = guard;
        this.reservations = reservations;
        this.pace = pace;
        this.calls = new GuardedCalls(reservations.turns());
        this.sweeper = ReservationSweeper.of(runtime, runner.lane(), reservations, pace, this);
    }

    static <Q, R> Branches open(ParticipantRuntime runtime, TccSteps<Q, R> steps, StepCodecs<Q, R> codecs) {
        Framework framework = steps instanceof Framework.Source given ? given.framework() : Framework.onClassPath();
        framework.requireSynchronous("Participant '" + runtime.name() + "'", steps, TccSteps.class);
        GuardLayout layout = runtime.client().start(runtime.schema(), (session, tables) -> {
            Table table = tables.ensure(session, GuardTable.NAME, GuardedParticipant.class);
            session.dialect().lockWait(session).ifPresent(GuardedCalls::warnIfLong);
            return GuardLayout.complete(session, table, runtime.name(), codecs.hasResults());
        });
        UserCodeRunner runner = new UserCodeRunner(runtime.client(), framework);
        runner.reserve();
        ReservationTable reservations = new ReservationTable(layout, runtime.name());
        GuardTable table = new GuardTable(layout, runtime.name(), runtime.ttl(), runtime.retention());
        PurgePace pace = new PurgePace(runtime.scheduler()::nanoTime);
        GuardedBranches branches = new GuardedBranches(
                runtime,
                runner,
                new Guard<>(table, steps, codecs, runtime.homes().keySet()),
                reservations,
                pace);
        branches.sweeper.start();
        return branches;
    }

    @Override
    public boolean hasResults() {
        return guard.hasResults();
    }

    @Override
    public List<Reservation> reservations(int limit) {
        return runner.lane().call(GuardedCalls.AFTER_CONTENTION, sql -> reservations.open(sql, limit));
    }

    @Override
    public TryReply answer(BranchCall call, @Nullable MultiHold holds) {
        if (call.operation() != Operation.CONFIRM) { // a cancel adds a row if its try has not arrived
            pace.rowAdded();
        }
        return calls.run(call, call.gid(), call.branch(), () -> carryOut(call, holds));
    }

    private TryReply carryOut(BranchCall call, @Nullable MultiHold holds) throws SQLException {
        try {
            return runner.run(call.gid(), local -> guard.carryOut(local, call, holds));
        } catch (RefusedException e) {
            return TryReply.of(e.toReply());
        } catch (OtherBranchException e) {
            return e.answer(
                    call,
                    () -> runner.lane().call(GuardedCalls.AFTER_CONTENTION, sql -> reservations.makeDue(sql, call)));
        }
    }

    @Override
    public void close() {
        sweeper.stop();
        runner.release();
    }
}
