package io.coordkit.txn.tcc;

import io.coordkit.internal.hook.HookRunner;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.internal.participant.UndoableStep;
import io.coordkit.txn.internal.CallFailedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.tcc.internal.external.ExternalCallGuard;
import io.coordkit.txn.tcc.internal.external.InFlightExternalCalls;
import io.coordkit.txn.tcc.internal.table.BranchAdvice;
import io.coordkit.txn.tcc.internal.table.BranchKey;
import io.coordkit.txn.tcc.internal.table.BranchNotes;
import io.coordkit.txn.tcc.internal.table.ExternalCallRow;
import io.coordkit.txn.tcc.internal.table.KeySalt;
import io.coordkit.txn.tcc.internal.table.RowTransactions;
import io.coordkit.txn.tcc.internal.table.StepCodecs;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the external calls of a participant, each between two local transactions of its {@link ExternalCallGuard}. No
 * connection is held during an external call. Thread-safe.
 */
final class ExternalCalls<Q, R> {
    private static final Logger log = LoggerFactory.getLogger(GuardedParticipant.class);
    private static final TryReply DONE = TryReply.of(new BranchReply.Done());

    private final String name;
    private final HookRunner hook;
    private final RowTransactions database;
    private final ExternalCallGuard guard;
    private final OutsideSteps<Q, R> steps;
    private final StepCodecs<Q, R> codecs;
    private final KeySalt salt;
    private final InFlightExternalCalls running;

    /**
     * What the service has answered to one try.
     *
     * @param isStorable false if the result cannot be written; the reply then refuses, although the try has succeeded
     */
    private record Answer<R>(TryReply reply, @Nullable R result, boolean isStorable) {}

    ExternalCalls(
            ParticipantRuntime runtime,
            RowTransactions database,
            ExternalCallGuard guard,
            OutsideSteps<Q, R> steps,
            StepCodecs<Q, R> codecs,
            KeySalt salt,
            InFlightExternalCalls running) {
        this.name = runtime.name();
        this.hook = runtime.client().hook();
        this.database = database;
        this.guard = guard;
        this.steps = steps;
        this.codecs = codecs;
        this.salt = salt;
        this.running = running;
    }

    /** @throws RefusedException if the guard refuses */
    TryReply reserve(BranchCall call) {
        Q request = codecs.request(call); // first, so that an unreadable request leaves no intent
        ExternalCallRow row = requireRow(call, sql -> Optional.of(guard.beforeTry(sql, call)));
        if (!row.lacksAnswer()) {
            return row.answer().orElse(DONE);
        }
        Answer<R> answer = callTry(call, request, row);
        ExternalCallRow answered = store(call, row, answer);
        answered.requireNotCancelled(call);
        return answered.answer().orElse(answer.reply());
    }

    /**
     * Confirms or cancels.
     *
     * @throws RefusedException if the guard refuses
     */
    TryReply end(BranchCall call) {
        Optional<ExternalCallRow> open = decide(call);
        R unstored = null;
        if (open.isPresent() && guard.mustRepeatTry(open.get())) {
            Answer<R> answer = callTry(call, codecs.request(call), open.get());
            store(call, open.get(), answer);
            unstored = answer.result();
            open = decide(call);
        }
        if (open.isPresent()) {
            ExternalCallRow row = open.get();
            callEnd(call, row, row.answer().isPresent() ? codecs.read(call, row.result()) : unstored);
        }
        return DONE;
    }

    private Optional<ExternalCallRow> decide(BranchCall call) {
        return row(call, sql -> guard.beforeEnd(sql, call)).filter(ExternalCallRow::isOpen);
    }

    private Answer<R> callTry(BranchCall call, Q request, ExternalCallRow row) {
        OutsideCall external = keyed(row.withStoredLog(call), Operation.TRY, 0);
        return callService(call, row, row.tried(), () -> {
            try {
                return written(
                        call,
                        UndoableStep.runTry(call, () -> Optional.ofNullable(steps.onTry(external, request)))
                                .orElse(null));
            } catch (RefusedException e) {
                return new Answer<>(TryReply.of(e.toReply()), null, true);
            }
        });
    }

    private Answer<R> written(BranchCall call, @Nullable R result) {
        try {
            return new Answer<>(codecs.write(call, result).map(TryReply::done).orElse(DONE), result, true);
        } catch (RefusedException e) {
            return new Answer<>(TryReply.of(e.toReply()), result, false);
        }
    }

    private ExternalCallRow store(BranchCall call, ExternalCallRow before, Answer<R> answer) {
        Optional<TryReply> stored = answer.isStorable() ? Optional.of(answer.reply()) : Optional.empty();
        return requireRow(call, sql -> guard.afterTry(sql, call, before, stored));
    }

    private void callEnd(BranchCall call, ExternalCallRow row, @Nullable R result) {
        OutsideCall external = keyed(row.withStoredLog(call), call.operation(), row.notes().generation);
        Q request = codecs.request(call);
        callService(call, row, row.remembersSince(call.operation()), () -> {
            if (call.operation() == Operation.CONFIRM) {
                steps.onConfirm(external, request, result);
            } else {
                steps.onCancel(external, request, result);
            }
            return DONE;
        });
        requireRow(call, sql -> guard.afterEnd(sql, call, row));
    }

    private <T> T callService(BranchCall call, ExternalCallRow row, Instant since, Callable<T> step) {
        return running.callService(call, row, () -> runStep(call, since, step));
    }

    /** Runs the application's code. After an exception, it is unknown what the service has done. */
    private <T> T runStep(BranchCall call, Instant since, Callable<T> step) {
        try {
            return hook.run(name, call.gid(), () -> codecs.request(call), step::call);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TxnException(call + " was interrupted during its outside call", e);
        } catch (Exception e) { // the steps may throw any exception
            Throwable cause = LogText.printable(e);
            TxnException unknown =
                    new CallFailedException(call + " got no definite answer from the outside service", cause);
            try {
                requireRow(call, sql -> guard.afterFailure(sql, call, since));
            } catch (TxnException unchecked) {
                unknown.addSuppressed(unchecked);
            }
            throw unknown;
        }
    }

    /** If the row was deleted during an external call, that call was later than anybody can check. */
    private ExternalCallRow requireRow(BranchCall call, SqlExecutor.Work<Optional<ExternalCallRow>> work) {
        return row(call, work).orElseThrow(() -> attention(call, new BranchNotes()));
    }

    /** Refuses only after the commit, so that a new mark stays. */
    private Optional<ExternalCallRow> row(BranchCall call, SqlExecutor.Work<Optional<ExternalCallRow>> work) {
        Optional<ExternalCallRow> row = database.run(call, work);
        if (row.isPresent() && row.get().needsAttention()) {
            throw attention(row.get().withStoredLog(call), row.get().notes());
        }
        return row;
    }

    private OutsideCall keyed(BranchCall call, Operation operation, int generation) {
        return new OutsideCall(salt.requireScope(call.origin().home()), call, operation, generation);
    }

    private RefusedException attention(BranchCall call, BranchNotes notes) {
        String advice = BranchAdvice.refusal(BranchKey.of(call), notes.stop, true);
        log.error(
                "{}, with the keys {} for the try, {} for the confirm and {} for the cancel, {} ({})",
                call,
                keyed(call, Operation.TRY, 0).key(),
                keyed(call, Operation.CONFIRM, notes.generation).key(),
                keyed(call, Operation.CANCEL, notes.generation).key(),
                advice,
                Runbook.OUTSIDE_BRANCH.see());
        return new RefusedException(Code.HEURISTIC, call + " " + advice);
    }
}
