package io.coordkit.txn.saga;

import io.coordkit.internal.admission.CallLimit;
import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.logging.LogText;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.internal.CallFailedException;
import io.coordkit.txn.saga.SagaRow.Attention;
import io.coordkit.txn.saga.StepNotes.Note;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One call to the participant of a saga's current step, and what its failures mean. Not thread-safe. */
final class RemoteCall {
    private static final Logger log = LoggerFactory.getLogger(SqlSagas.class);

    /** A participant may roll its work back when the caller gives up. So a slow call gets up to 8 times the time. */
    private static final int MAX_DOUBLINGS = 3;

    /** A backlog that moves never turns one call away so often. A row that stays locked does. */
    private static final int MAX_BUSY = 1_000;

    /** The wait for a busy participant grows no further than after this many failures. */
    private static final int BUSY_BACKOFF = 4;

    private final SagaEngine engine;
    private final SagaRow row;
    private final String participant;
    private final SagaEndpoint endpoint;
    private final Duration timeout;
    private final SagaCall call;
    private Duration waited = Duration.ZERO;
    private @Nullable BranchReply reply;

    RemoteCall(SagaEngine engine, SagaRow row) {
        this.engine = engine;
        this.row = row;
        this.participant = row.current().participant();
        this.endpoint = Objects.requireNonNull(engine.options.participants().get(participant));
        this.timeout = engine.options.callTimeout().multipliedBy(1L << row.note(Note.TIMEOUTS));
        this.call = SagaCall.of(
                        CallKeys.remote(row), row.current().name(), row.id(), row.name(), participant, row.writtenAfter)
                .withRepeat(row.attempts > 0);
    }

    TryReply act(Payload request) {
        TryReply answer = await(() -> endpoint.act(
                call.withRequest(request).withForwardOnly(row.current().role() == StepList.Role.THEN)));
        reply = answer.reply();
        return answer;
    }

    SagaChange compensate() {
        boolean isGuarded = row.note(Note.UNGUARDED) == 0;
        reply = await(() -> endpoint.compensate(call.withActionDone(isGuarded && row.stepNo < row.done)));
        requireDone(participant, reply);
        return isGuarded
                ? new SagaChange(row).undone()
                : new SagaChange(row)
                        .stop(
                                Attention.GUARD_IN_DOUBT,
                                "An operator has settled this step's action. If the participant had done that action itself, it has now"
                                        + " undone it. Undo what was done by hand, if anything, and mark the compensation as done");
    }

    private <T> T await(Supplier<CompletionStage<T>> send) {
        long began = System.nanoTime();
        T answer;
        try {
            answer = answer(participant, send, timeout);
        } finally {
            waited = Duration.ofNanos(System.nanoTime() - began);
        }
        if (waited.compareTo(engine.options.callTimeout()) > 0) {
            log.warn(
                    "{}: the call returned late, after {}. Raise coordkit.sagas.call-timeout",
                    row,
                    LogText.duration(waited));
        }
        return answer;
    }

    /** Returns the change for a failure that is not counted and retried in the usual way. */
    Optional<SagaChange> unusual(Throwable failure, String error) {
        if (reply instanceof BranchReply.Refused refusal && refusal.code() == BranchReply.Code.HEURISTIC) {
            return Optional.of(new SagaChange(row).failed(error).stop(Attention.GUARD_IN_DOUBT, error));
        }
        if (reply instanceof BranchReply.Refused refusal && SagaCrashCounts.reportsDeaths(refusal.reason())) {
            return Optional.of(new SagaChange(row).failed(error).stop(Attention.FAILED, error));
        }
        return failure instanceof ParticipantBusyException || failure.getCause() instanceof ParticipantBusyException
                ? Optional.of(busy())
                : Optional.empty();
    }

    private SagaChange busy() {
        engine.reports.busy(participant);
        SagaChange change = new SagaChange(row).count(Note.BUSY);
        int times = change.after.note(Note.BUSY);
        String error = "Participant '" + participant + "' is busy. It has too many calls, or a row stays locked. Calls"
                + " of this step that it has turned away: " + times;
        if (times >= Math.max(MAX_BUSY, engine.options.maxAttempts())) {
            return change.stop(Attention.FAILED, error);
        }
        change.after.lastError = error;
        return change.release(
                engine.options.retry().delay(Math.min(times, BUSY_BACKOFF), ThreadLocalRandom.current()::nextDouble));
    }

    /** Each transport reports its timeout in its own way, and perhaps a little early. So the clock decides. */
    boolean needsMoreTime() {
        return waited.compareTo(timeout.minus(timeout.dividedBy(10))) >= 0 && row.note(Note.TIMEOUTS) < MAX_DOUBLINGS;
    }

    /** Waits for the answer of a participant. Throws a {@link TxnException} if there is none. */
    static <T> T answer(String participant, Supplier<CompletionStage<T>> send, Duration timeout) {
        CompletionStage<T> stage = CallLimit.announce(timeout, send::get);
        try {
            return Uninterruptibly.get(stage.toCompletableFuture(), timeout);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new CallFailedException("Participant '" + participant + "' failed", cause);
        } catch (TimeoutException e) {
            throw new TxnException(
                    "Participant '" + participant + "' did not answer within " + LogText.duration(timeout), e);
        }
    }

    static void requireDone(String participant, BranchReply reply) {
        if (reply instanceof BranchReply.Refused refusal) {
            throw new TxnException(
                    "Participant '" + participant + "' answered " + refusal.code() + ": " + refusal.reason(), null);
        }
    }
}
