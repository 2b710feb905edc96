package io.coordkit.txn.saga;

import io.coordkit.internal.hook.HookRunner;
import io.coordkit.internal.logging.LogText;
import io.coordkit.jdbc.internal.runner.LocalTransaction;
import io.coordkit.jdbc.internal.runner.UserCodeRunner;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.core.internal.participant.ParticipantEntry;
import io.coordkit.txn.core.internal.participant.UndoableStep;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TryReply;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/**
 * Decides whether the business logic of a participant has to run. Each call first inserts the row of its step. The
 * primary key makes concurrent calls wait for each other.
 *
 * <table>
 * <caption>What happens at a call, by the state of its step</caption>
 * <tr><th></th><th>no row</th><th>done</th><th>refused</th><th>compensated</th></tr>
 * <tr><td>action</td><td>run</td><td>stored result</td><td>stored refusal</td><td>late</td></tr>
 * <tr><td>compensation</td><td>record only</td><td>run</td><td>done</td><td>done</td></tr>
 * </table>
 *
 * <p>If a compensation says that its action is done, "no row" means that the row is lost. The call is refused, and its
 * insert is rolled back. So a retry works once an operator has brought the row back.
 *
 * <p>A refusal rolls back the business writes together with the row. A second transaction then stores the refusal, and
 * only then is it sent. If a retried call has written the row in between, the answer is that of the row.
 *
 * <p>A row is deleted a retention after the end of its run. Each call was sent before that end. So a call that finds no
 * row, and is younger than half the retention, is really the first one. The other half allows for wrong clocks. The age
 * is checked after the insert, because this thread could be paused between a check and the insert.
 *
 * <p>Thread-safe. Source: the sub-transaction barrier of DTM.
 */
final class SagaGuard {
    private final ParticipantEntry entry;
    private final SagaGuardTable table;
    private final UserCodeRunner runner;
    private final UserCodeRunner plain;
    private final HookRunner hook;
    private final ParticipantLogic<?, ?> logic;
    private final Duration oldestCall;
    private final InstantSource clock = InstantSource.system();

    SagaGuard(
            ParticipantEntry entry,
            SagaGuardTable table,
            UserCodeRunner runner,
            HookRunner hook,
            ParticipantLogic<?, ?> logic,
            Duration retention) {
        this.entry = entry;
        this.table = table;
        this.runner = runner;
        this.plain = runner.withoutFramework();
        this.hook = hook;
        this.logic = logic;
        this.oldestCall = retention.dividedBy(2);
    }

    TryReply act(SagaCall call) throws SQLException {
        try {
            return hook.run(
                    logic.name(),
                    call.sagaId(),
                    () -> logic.request(call),
                    () -> UndoableStep.runAction(
                            call.sagaName(),
                            call.step(),
                            logic.isUndoable(call),
                            () -> actOnce(runner, call, SagaGuardRow.DONE, local -> runAction(local, call))));
        } catch (RefusedException e) {
            BranchReply.Refused refusal = e.toReply();
            return refusal.code() == BranchReply.Code.BUSINESS && !call.isForwardOnly()
                    ? storeRefusal(call, refusal)
                    : TryReply.of(refusal);
        }
    }

    private TryReply runAction(LocalTransaction local, SagaCall call) throws SQLException {
        Optional<Payload> result = entry.refusingForbidden(call, () -> logic.act(local, call, mark(call)));
        if (result.isPresent()) {
            table.storeResult(local, call, result.get());
        }
        return SagaGuardRow.done(result);
    }

    private TryReply storeRefusal(SagaCall call, BranchReply.Refused refusal) throws SQLException {
        BranchReply.Refused cut = new BranchReply.Refused(
                        refusal.code(), Decision.abort(refusal.reason()).reason())
                .withBusinessCode(refusal.businessCode());
        try {
            return actOnce(plain, call, SagaGuardRow.REFUSED, local -> {
                table.storeRefusal(local, call, cut);
                return TryReply.of(cut);
            });
        } catch (RefusedException tooOld) {
            return TryReply.of(tooOld.toReply());
        }
    }

    private TryReply actOnce(UserCodeRunner chosen, SagaCall call, int state, UserCodeRunner.Work<TryReply> first)
            throws SQLException {
        return chosen.run(call.sagaId(), local -> {
            SagaGuardRow row = insertOrRead(local, call, state).orElse(null);
            return row == null
                    ? first.run(local)
                    : row.obstacle(call, logic.name()).orElseGet(() -> row.answerAgain(call));
        });
    }

    TryReply compensate(SagaCall call) throws SQLException {
        try {
            return hook.hasHook() ? compensateInHook(call) : compensateOnce(call);
        } catch (RefusedException e) {
            return TryReply.of(e.toReply());
        }
    }

    /** The call has no request. A first transaction reads the stored one, or else keeps a late action from running. */
    private TryReply compensateInHook(SagaCall call) throws SQLException {
        Optional<SagaGuardRow> row =
                plain.run(call.sagaId(), local -> insertOrRead(local, call, SagaGuardRow.COMPENSATED));
        return row.isPresent() && needsCompensation(call, row.get())
                ? hook.run(
                        logic.name(),
                        call.sagaId(),
                        () -> logic.storedRequest(call, row.get()),
                        () -> compensateOnce(call))
                : compensated(call, row);
    }

    private TryReply compensateOnce(SagaCall call) throws SQLException {
        return runner.run(call.sagaId(), local -> {
            Optional<SagaGuardRow> row = insertOrRead(local, call, SagaGuardRow.COMPENSATED);
            if (row.isPresent() && needsCompensation(call, row.get())) {
                table.storeCompensated(local.sql(), call);
                entry.refusingForbidden(call, () -> {
                    logic.compensate(local, call, mark(call), row.get());
                    return true;
                });
            }
            return compensated(call, row);
        });
    }

    private boolean needsCompensation(SagaCall call, SagaGuardRow row) {
        return row.state() == SagaGuardRow.DONE
                && row.obstacle(call, logic.name()).isEmpty();
    }

    private TryReply compensated(SagaCall call, Optional<SagaGuardRow> row) {
        return row.flatMap(found -> found.obstacle(call, logic.name())).orElse(SagaGuardRow.done(Optional.empty()));
    }

    private Optional<SagaGuardRow> insertOrRead(LocalTransaction local, SagaCall call, int state) throws SQLException {
        Optional<SagaGuardRow> row = table.insertOrRead(local, call, state);
        if (row.isEmpty() && call.sentAt().isBefore(clock.instant().minus(oldestCall))) {
            throw new RefusedException(
                    BranchReply.Code.LATE_TRY,
                    call + " was sent at " + call.sentAt() + ", more than " + LogText.duration(oldestCall)
                            + " ago. Its saga may have"
                            + " ended. If the saga is still open, correct the clocks of both services");
        }
        if (row.isEmpty() && state == SagaGuardRow.COMPENSATED && call.isActionDone()) {
            throw new RefusedException(
                    BranchReply.Code.HEURISTIC,
                    "The action took effect, but its guard row is missing, so nothing was undone. Move or restore the"
                            + " rows of " + SagaGuardTable.NAME + ", and retry. Or undo the action by hand, and mark"
                            + " the compensation as done. " + call);
        }
        return row;
    }

    private LocalTransaction.Mark mark(SagaCall call) {
        return (sql, inDoubt) -> table.doubt(sql, call, inDoubt);
    }
}
