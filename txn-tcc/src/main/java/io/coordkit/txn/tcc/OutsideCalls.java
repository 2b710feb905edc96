package io.coordkit.txn.tcc;

import io.coordkit.jdbc.internal.Lane;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the outside calls of a participant, each between two local transactions of its {@link OutsideGuard}. No
 * connection is held during an outside call. Thread-safe.
 */
final class OutsideCalls<Q, R> {
    static final String ADVICE = "Check the branch at the outside service, see \"When a branch needs attention\" in"
            + " docs/outside-calls.md";

    private static final Logger log = LoggerFactory.getLogger(GuardedParticipant.class);
    private static final TryReply DONE = TryReply.of(new BranchReply.Done());

    private final LocalTransactions database;
    private final OutsideGuard guard;
    private final OutsideSteps<Q, R> steps;
    private final StepCodecs<Q, R> codecs;

    /** Runs work on the row of a branch in one local transaction. */
    @FunctionalInterface
    interface LocalTransactions {
        Optional<OutsideRow> run(BranchCall call, Lane.Work<Optional<OutsideRow>> work);
    }

    /**
     * What the service has answered to one try.
     *
     * @param isStorable false if the result cannot be written; the reply then refuses, although the try has succeeded
     */
    private record Answer<R>(TryReply reply, @Nullable R result, boolean isStorable) {}

    OutsideCalls(LocalTransactions database, OutsideGuard guard, OutsideSteps<Q, R> steps, StepCodecs<Q, R> codecs) {
        this.database = database;
        this.guard = guard;
        this.steps = steps;
        this.codecs = codecs;
    }

    /** @throws RefusedException if the guard refuses */
    TryReply reserve(BranchCall call) {
        Q request = codecs.request(call); // first, so that an unreadable request leaves no intent
        OutsideRow row = requireRow(call, sql -> Optional.of(guard.beforeTry(sql, call)));
        if (!row.lacksAnswer()) {
            return row.answer().orElse(DONE);
        }
        Answer<R> answer = callTry(call, request, row);
        OutsideRow answered = store(call, row, answer);
        answered.requireNotCancelled(call);
        return answered.answer().orElse(answer.reply());
    }

    /**
     * Confirms or cancels.
     *
     * @throws RefusedException if the guard refuses
     */
    TryReply end(BranchCall call) {
        Optional<OutsideRow> open = decide(call);
        R unstored = null;
        if (open.isPresent() && guard.mustRepeatTry(open.get())) {
            Answer<R> answer = callTry(call, codecs.request(call), open.get());
            store(call, open.get(), answer);
            unstored = answer.result();
            open = decide(call);
        }
        if (open.isPresent()) {
            OutsideRow row = open.get();
            callEnd(call, row, row.answer().isPresent() ? codecs.read(call, row.result()) : unstored);
        }
        return DONE;
    }

    private Optional<OutsideRow> decide(BranchCall call) {
        return row(call, sql -> guard.beforeEnd(sql, call)).filter(OutsideRow::isOpen);
    }

    private Answer<R> callTry(BranchCall call, Q request, OutsideRow row) {
        OutsideCall outside = new OutsideCall(row.withStoredLog(call), Operation.TRY);
        return outside(call, row.tried(), () -> {
            try {
                return written(call, steps.onTry(outside, request));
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

    private OutsideRow store(BranchCall call, OutsideRow before, Answer<R> answer) {
        Optional<TryReply> stored = answer.isStorable() ? Optional.of(answer.reply()) : Optional.empty();
        return requireRow(call, sql -> guard.afterTry(sql, call, before.tried(), stored));
    }

    private void callEnd(BranchCall call, OutsideRow row, @Nullable R result) {
        OutsideCall outside = new OutsideCall(row.withStoredLog(call), call.operation());
        Q request = codecs.request(call);
        Instant since = row.remembersSince(call.operation());
        outside(call, since, () -> {
            if (call.operation() == Operation.CONFIRM) {
                steps.onConfirm(outside, request, result);
            } else {
                steps.onCancel(outside, request, result);
            }
            return DONE;
        });
        requireRow(call, sql -> guard.afterCall(sql, call, since, true));
    }

    /** Runs the application's code. After an exception, it is unknown what the service has done. */
    private <T> T outside(BranchCall call, Instant since, Callable<T> step) {
        try {
            return step.call();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TxnException(call + " was interrupted during its outside call", e);
        } catch (Exception e) { // the steps may throw any exception
            TxnException unknown = new TxnException(call + " got no definite answer from the outside service: " + e, e);
            try {
                requireRow(call, sql -> guard.afterCall(sql, call, since, false));
            } catch (TxnException unchecked) {
                unknown.addSuppressed(unchecked);
            }
            throw unknown;
        }
    }

    /** If the row was deleted during an outside call, that call was later than anybody can check. */
    private OutsideRow requireRow(BranchCall call, Lane.Work<Optional<OutsideRow>> work) {
        return row(call, work).orElseThrow(() -> attention(call));
    }

    /** Refuses only after the commit, so that a new mark stays. */
    private Optional<OutsideRow> row(BranchCall call, Lane.Work<Optional<OutsideRow>> work) {
        Optional<OutsideRow> row = database.run(call, work);
        if (row.isPresent() && row.get().needsAttention()) {
            throw attention(row.get().withStoredLog(call));
        }
        return row;
    }

    private static RefusedException attention(BranchCall call) {
        String reason = call + " needs attention: the outside service may have forgotten a key of this branch, or has"
                + " answered it in two ways. " + ADVICE;
        log.error(
                "{}. The keys are {} for the try, {} for the confirm and {} for the cancel",
                reason,
                new OutsideCall(call, Operation.TRY).key(),
                new OutsideCall(call, Operation.CONFIRM).key(),
                new OutsideCall(call, Operation.CANCEL).key());
        return new RefusedException(Code.HEURISTIC, reason);
    }
}
