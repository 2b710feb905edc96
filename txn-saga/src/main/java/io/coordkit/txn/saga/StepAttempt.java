package io.coordkit.txn.saga;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.admission.SharedPool;
import io.coordkit.internal.logging.LogText;
import io.coordkit.jdbc.internal.runner.RestrictedConnection;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaContext;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.internal.StepCode;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.internal.participant.SettledResults;
import io.coordkit.txn.core.internal.participant.UndoableStep;
import io.coordkit.txn.internal.FailureText;
import io.coordkit.txn.internal.PayloadChecks;
import io.coordkit.txn.internal.PayloadSize;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One call of the current action or compensation of a saga, and the change that follows from it. Not thread-safe.
 *
 * <p>A call is done, refused or unknown. An unknown call is retried. Only a refusal of an action aborts the saga.
 */
final class StepAttempt<I> {
    private static final Logger log = LoggerFactory.getLogger(SqlSagas.class);

    private final SagaEngine engine;
    private final Saga<I> saga;
    private final SagaRow row;
    private final StoredVersion stored;
    private boolean isCompensation;
    private String outcome = "done";
    private @Nullable RemoteCall remoteCall;

    /** Set once another service has done the work. It matters if this process has lost the saga by then. */
    private @Nullable LateSuccess success;

    StepAttempt(SagaEngine engine, Saga<I> saga, SagaRow row) {
        this.engine = engine;
        this.saga = saga;
        this.row = row;
        this.stored = new StoredVersion(row, engine.registered);
        this.isCompensation = row.isCompensating();
    }

    /** Makes the call. Returns the stored change; empty if this process has lost the saga. */
    Optional<SagaChange> run() {
        Optional<WorkGate.Pass> pass = engine.gate.tryEnter();
        return pass.isEmpty()
                ? engine.store(new SagaChange(row).release(Duration.ZERO))
                : pass.get().run(this::attemptAndReport);
    }

    private Optional<SagaChange> attemptAndReport() {
        Optional<SagaChange> change = attempt();
        if (change.isEmpty() && success != null) {
            success.report(engine);
        }
        return change;
    }

    private Optional<SagaChange> attempt() {
        SagaStep<? super I, ?> step = saga.steps().get(row.stepNo);
        if (row.isAtWait()) {
            return checkWait(step);
        }
        if (row.isReported()) {
            return engine.store(checkReported(step));
        }
        if (step.code() instanceof StepCode.External<?, ?> external && isForgotten(external.guarantee())) {
            return engine.store(new StuckCall(row).keyForgotten());
        }
        long began = System.nanoTime();
        try {
            return engine.options.framework().call(saga.name() + "/" + step.name(), () -> call(step));
        } catch (LocalSteps.Overtaken e) {
            outcome = "failed";
            return stopIfOvertakenByItself();
        } catch (Exception | Error e) { // the application's code may throw anything, and the saga must not be lost
            Thread.interrupted(); // that code may have set the flag, but the pool's thread is not to be stopped
            return engine.store(afterThrow(step, e));
        } finally {
            if (!outcome.equals("failed")) {
                SharedPool.answered();
            }
            engine.reports.called(row, isCompensation, outcome, Duration.ofNanos(System.nanoTime() - began));
        }
    }

    /** If the row is unchanged after the rollback, the step itself had changed it. It would do so at each retry. */
    private Optional<SagaChange> stopIfOvertakenByItself() {
        String error = "The step has cancelled its own saga in its own transaction, and was rolled back. To abort the"
                + " saga, let the step throw a RefusedException";
        return engine.store
                .find(row.id())
                .filter(now -> now.start.run().equals(row.start.run())
                        && now.epoch == row.epoch
                        && now.isInDoubt == row.isInDoubt)
                .flatMap(same -> engine.store(new SagaChange(row).failed(error).stop(SagaRow.Attention.FAILED, error)));
    }

    /** Reads the slot of a step that waits. That is no call, so it counts no attempt. */
    private <J> Optional<SagaChange> checkWait(SagaStep<J, ?> step) {
        Optional<WaitSlot> slot = engine.store.call(sql -> engine.store.waits().find(sql, row, row.stepNo, false));
        if (slot.isEmpty()) {
            return engine.store(new SagaChange(row)
                    .stop(SagaRow.Attention.FAILED, "The step's row in " + WaitTable.NAME + " is missing. Restore it"));
        }
        WaitStep wait = new WaitStep(row, step, slot.get());
        SagaChange change;
        try { // the decision runs the application's function for the time, and its codec
            change = wait.decide(
                    wait.needsTime() && step.code() instanceof StepCode.SleepUntil<J, ?> sleep
                            ? WaitStep.millis(inHook(() -> sleep.time().apply(new StepScope(stored), input())))
                            : 0);
        } catch (Exception | Error e) { // as for a call
            Thread.interrupted();
            return engine.store(afterThrow(step, e));
        }
        SharedPool.answered();
        return wait.store(engine, change);
    }

    /** Later steps and the compensation rely on the result that an operator has given. */
    private SagaChange checkReported(SagaStep<?, ?> step) {
        return new SettledResults(step.result())
                .refusal(StepResults.bytes(row, step).orElse(null))
                .map(refusal -> new SagaChange(row).stop(SagaRow.Attention.NO_RESULT, refusal))
                .orElseGet(new StuckCall(row)::accepted);
    }

    private boolean isForgotten(KeyGuarantee guarantee) {
        return Duration.ofMillis(row.now() - row.calledMs).compareTo(guarantee.memory()) >= 0;
    }

    private <J, R> Optional<SagaChange> call(SagaStep<J, R> step) throws Exception {
        if (step.code() instanceof StepCode.Local<J, R> local) {
            return Optional.of(inHook(() -> marked(() -> engine.localSteps.run(
                    row, connection -> local(step, local, new StepScope.InTransaction(stored, connection))))));
        }
        if (step.code() instanceof StepCode.Signal<J, R> signal) {
            return Optional.of(inHook(() -> engine.localSteps.run(row, connection -> {
                compensate(step, signal.undo(), new StepScope.InTransaction(stored, connection));
                return new SagaChange(row).undone();
            })));
        }
        return engine.store(
                step.code() instanceof StepCode.External<J, R> external
                        ? inHook(() -> outside(step, external))
                        : remote((StepCode.Remote<J, ?, R>) step.code()));
    }

    private <T> T inHook(WorkGate.Work<T, Exception> code) throws Exception {
        return engine.hook.run(saga.name(), row.id(), this::<Object>input, code);
    }

    private <T> T marked(WorkGate.Work<T, Exception> code) throws Exception {
        boolean isUndoable = !isCompensation && row.current().role() == StepList.Role.STEP;
        return UndoableStep.runAction(saga.name(), row.current().name(), isUndoable, code);
    }

    private <J, R> SagaChange local(SagaStep<J, R> step, StepCode.Local<J, R> code, SagaContext.Local scope)
            throws Exception {
        if (!isCompensation) {
            return acted(StepResults.encode(step, code.action().run(scope, input())));
        }
        if (row.stepNo < row.done) { // otherwise the action was in doubt, and an operator has undone it
            compensate(step, code.undo(), scope);
        }
        return new SagaChange(row).undone();
    }

    private <J, R> SagaChange outside(SagaStep<J, R> step, StepCode.External<J, R> code) throws Exception {
        // Without an answer, only the retried action tells whether there is something to undo.
        isCompensation &= row.stepNo < row.done || !code.guarantee().isAnswerRepeated();
        StepScope.WithKey scope = new StepScope.WithKey(stored, isCompensation);
        if (!isCompensation) {
            return marked(() -> actedExternally(step, code, code.action().run(scope, input())));
        }
        compensate(step, code.undo(), scope);
        success = new LateSuccess(row, true);
        return new SagaChange(row).undone();
    }

    /** The call has taken effect even if its result cannot be stored. An aborted saga then undoes it at once. */
    @SuppressWarnings("NullAway") // The compensation gets whatever the action has returned.
    private <J, R> SagaChange actedExternally(SagaStep<J, R> step, StepCode.External<J, R> code, @Nullable R result)
            throws Exception {
        success = new LateSuccess(row, false);
        try {
            return acted(StepResults.encode(step, result));
        } catch (RuntimeException e) {
            if (!row.isCompensating()) {
                throw new TxnException("The call has taken effect, but its result is refused: " + LogText.brief(e), e);
            }
            if (engine.store
                    .find(row.id())
                    .filter(now -> now.epoch == row.epoch)
                    .isEmpty()) {
                throw new LocalSteps.Overtaken(row); // an operator may have stopped the saga, to undo the call manually
            }
            isCompensation = true;
            Objects.requireNonNull(code.undo()).run(new StepScope.WithKey(stored, true), input(), result);
            success = new LateSuccess(row, true);
            return new SagaChange(row).undone();
        }
    }

    @SuppressWarnings("NullAway") // The result is null only where the interface says so.
    private <C extends SagaContext, J, R> void compensate(
            SagaStep<J, R> step, SagaStep.@Nullable Compensation<C, J, R> undo, C scope) throws Exception {
        Objects.requireNonNull(undo)
                .run(scope, input(), StepResults.read(row, step).orElse(null));
    }

    private <J, Q> SagaChange remote(StepCode.Remote<J, Q, ?> code) throws Exception {
        ParticipantType<Q, ?> type = code.participant();
        RemoteCall call = new RemoteCall(engine, row);
        remoteCall = call;
        if (isCompensation) {
            SagaChange change = call.compensate();
            success = new LateSuccess(row, true);
            return change;
        }
        Q request = inHook(() -> code.request().apply(new StepScope(stored), input()));
        TryReply reply =
                call.act(PayloadSize.request(type.name(), type.request().write(request)));
        if (reply.reply() instanceof BranchReply.Refused refusal && refusal.code() == BranchReply.Code.BUSINESS) {
            return refused(refusal, false);
        }
        RemoteCall.requireDone(type.name(), reply.reply());
        success = new LateSuccess(row, false);
        if (type.result().isEmpty()) {
            return acted(null);
        }
        byte[] result = reply.result()
                .orElseThrow(() -> new TxnException(
                        "Participant '" + type.name()
                                + "' has sent no result. Give both sides the same ParticipantType",
                        null))
                .toByteArray();
        StepResults.decode(
                bytes -> PayloadChecks.readNew(type.result().get(), bytes),
                result.clone(),
                "Participant '" + type.name() + "' has acted, but its result");
        return acted(result);
    }

    /** Reads the input for each call, so that a step never sees what another one has changed in it. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"
    }) // A definition has only steps that accept its input.
    private <J> J input() {
        return (J) StepResults.decode(saga.input(), row.input.clone(), "The input");
    }

    private SagaChange acted(byte @Nullable [] result) {
        return new SagaChange(row).acted(result);
    }

    private SagaChange afterThrow(SagaStep<?, ?> step, Throwable failure) {
        if (failure instanceof RefusedException refusal
                && refusal.toReply().code() == BranchReply.Code.BUSINESS
                && !isCompensation
                && row.current().kind() != StepList.Kind.REMOTE) {
            return refused(
                    refusal.toReply(),
                    step.code() instanceof StepCode.External<?, ?> external
                            && !external.guarantee().isAnswerRepeated());
        }
        outcome = "failed";
        if (engine.gate.hasExpiredWork()) { // the close has probably caused the failure, so it counts no attempt
            return new SagaChange(row).release(Duration.ZERO);
        }
        String error = LogText.brief(FailureText.of(failure));
        Optional<SagaChange> unusual = Optional.ofNullable(remoteCall).flatMap(call -> call.unusual(failure, error));
        if (unusual.isPresent()) {
            return unusual.get();
        }
        SagaChange change = new SagaChange(row).failed(error);
        if (remoteCall != null && remoteCall.needsMoreTime()) {
            change.count(StepNotes.Note.TIMEOUTS);
        }
        if (row.attempts == 0) {
            log.warn(
                    "{}: the call has failed: {}",
                    row,
                    error,
                    engine.reports.traces.ifDue(row.current().name(), failure));
        }
        // Something forbidden, such as a commit, would fail each time.
        boolean isHopeless = row.current().kind() != StepList.Kind.REMOTE
                && RestrictedConnection.forbidden(failure).isPresent();
        if (isHopeless || change.after.attempts >= engine.options.maxAttempts()) {
            return change.stop(SagaRow.Attention.FAILED, error);
        }
        return change.release(
                engine.options.retry().delay(change.after.attempts, ThreadLocalRandom.current()::nextDouble));
    }

    private SagaChange refused(BranchReply.Refused refusal, boolean mayTakeEffect) {
        outcome = "refused";
        SagaChange change = new SagaChange(row);
        if (row.isCompensating()) {
            return change.undone();
        }
        if (row.current().role() != StepList.Role.THEN) {
            return change.refused(refusal, mayTakeEffect);
        }
        String error = "The step can only go forward, but has refused: " + LogText.brief(refusal.reason());
        return change.failed(error).stop(SagaRow.Attention.FAILED, error);
    }
}
