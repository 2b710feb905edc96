package io.coordkit.txn.tcc;

import io.coordkit.internal.logging.Causes;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.AlreadyCommittedException;
import io.coordkit.txn.Codec;
import io.coordkit.txn.LogUnavailableException;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.ReusedGidException;
import io.coordkit.txn.TccTransaction;
import io.coordkit.txn.TryFailedException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.coordinator.internal.DecisionWriter;
import io.coordkit.txn.coordinator.internal.EnlistedBranches;
import io.coordkit.txn.coordinator.internal.RunRequests;
import io.coordkit.txn.coordinator.internal.RunValue;
import io.coordkit.txn.coordinator.internal.TransactionRun;
import io.coordkit.txn.coordinator.internal.TxnTerms;
import io.coordkit.txn.internal.PayloadChecks;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the body of a transaction add branches, and ends the run after the body. Thread-safe: the threads of a body take
 * turns, and a {@link #call} keeps its turn until it has its result.
 */
final class TccEnlistment implements TccTransaction {
    private static final Logger log = LoggerFactory.getLogger(TccCoordinator.class);

    private final EnlistedBranches branches;
    private final CoordinatorEngine coordinator;
    private final TxnTerms terms;

    /** Fair, so that a call that already waits is not overtaken by the end of the body. */
    private final ReentrantLock turn = new ReentrantLock(true);

    /** Null until the first {@link #call}. */
    private volatile @Nullable TransactionRun run;

    /** The exception of the first {@link #call} that has failed. */
    private @Nullable RuntimeException failedCall;

    TccEnlistment(String gid, CoordinatorEngine coordinator, TxnTerms terms) {
        this.branches = new EnlistedBranches(gid, "tcc", coordinator.participants());
        this.coordinator = coordinator;
        this.terms = terms;
    }

    @Override
    public String gid() {
        return branches.gid();
    }

    @Override
    public <Q> String enlist(ParticipantType<Q, ?> participant, Q request) {
        byte[] payload = participant.request().write(request);
        return inTurn(() -> branches.enlist(participant, payload).branch().id());
    }

    @Override
    public <Q, R> R call(ParticipantType<Q, R> participant, Q request) {
        return inTurn(() -> {
            var unusedNumber = branches.next(); // rejects a call after the body, which must not fail the run
            return tryNow(participant, request);
        });
    }

    private <T> T inTurn(Supplier<T> action) {
        turn.lock();
        try {
            return action.get();
        } finally {
            turn.unlock();
        }
    }

    @SuppressWarnings("NullAway") // without a codec, R is Void
    private <Q, R> R tryNow(ParticipantType<Q, R> participant, Q request) {
        if (failedCall != null) {
            throw failedCall;
        }
        try {
            branches.requireNoJoinedFailure();
            RunRequests.Request enlisted =
                    branches.enlist(participant, participant.request().write(request));
            if (run == null) {
                run = coordinator.open(gid(), terms, branches.branches().size());
            }
            Optional<Codec<R>> codec = participant.result();
            Optional<Payload> result = run.call(branches.branches(), codec.isPresent(), enlisted::isSame);
            return codec.isEmpty() ? null : read(participant.name(), codec.get(), result.orElseThrow(), run);
        } catch (RuntimeException e) {
            failedCall = e;
            throw e;
        } catch (Throwable e) { // a codec can throw an Error, or a checked exception of another JVM language
            failedCall = new TxnException("This run of transaction '" + gid() + "' cannot commit: a call failed", e);
            throw e;
        }
    }

    private <R> R read(String participant, Codec<R> codec, Payload result, TransactionRun open) {
        try {
            return PayloadChecks.readNew(codec, result.toByteArray());
        } catch (IOException | RuntimeException e) {
            String reason = "the result of participant '" + participant + "' cannot be read";
            log.warn("Transaction {}: {}. Give both sides the same codec", gid(), reason, e);
            open.abort(new AbortCause(AbortCode.PROTOCOL_ERROR, participant, ""), reason);
            throw new TryFailedException(gid(), reason, e);
        }
    }

    /** Notes that the body of a transaction which had joined this one has failed. */
    void fail(String joined, Throwable cause) {
        turn.lock();
        try {
            branches.fail(joined, cause);
        } finally {
            turn.unlock();
        }
    }

    /**
     * Waits for calls on other threads, and accepts no more branches. Then throws the failure of a call or of a joined
     * transaction, which the body has not passed on.
     */
    void endBody() {
        var unusedBranches = inTurn(branches::end);
        if (failedCall != null) {
            throw failedCall;
        }
        branches.requireNoJoinedFailure();
    }

    /** Decides the transaction after its body has returned. */
    <T> Outcome<T> end(T ofBody, boolean hasWork, @Nullable Callable<T> stored, DecisionWriter<T> writer)
            throws InterruptedException {
        RunValue<T> value = RunValue.returned(ofBody, hasWork, stored, requests());
        return run == null
                ? coordinator
                        .begin(gid(), coordinator.start(terms), branches.end(), writer)
                        .decide(value)
                : run.finish(branches.end(), value, writer);
    }

    /**
     * Proposes an abort after the body has failed, if a branch may be tried, or if the log has a commit to return.
     *
     * @param stored see {@link RunValue#stored}
     * @return the outcome for the caller; empty if the caller gets the failure itself
     */
    <T> Optional<Outcome<T>> abort(Throwable failure, @Nullable Callable<T> stored) throws InterruptedException {
        proposeAbort(); // so that calls on other threads end at once
        var all = inTurn(branches::end);
        if (run == null) {
            if (failure instanceof Error || failure instanceof LogUnavailableException || !isCommitted(failure)) {
                return Optional.empty();
            }
            run = coordinator.open(gid(), terms, 0);
        }
        proposeAbort(); // another thread may have begun the run meanwhile
        Outcome<T> outcome;
        try {
            var value = RunValue.failed(failure, failure instanceof Error ? null : stored, requests());
            outcome = run.finish(all, value, coordinator.writerInLog());
        } catch (ReusedGidException | AlreadyCommittedException e) {
            if (failure instanceof Error) {
                return Optional.empty();
            }
            throw e;
        }
        if (failure instanceof Error) {
            return Optional.empty();
        }
        if (outcome instanceof Outcome.Aborted<T> aborted) {
            // A future wraps the failure of a call on another thread.
            Throwable passedOn = Causes.unwrap(failure);
            return passedOn instanceof TryFailedException && passedOn.equals(failedCall)
                    ? Optional.of(new Outcome.Aborted<>(gid(), aborted.reason()))
                    : Optional.empty();
        }
        if (stored == null
                && outcome instanceof Outcome.Unknown<T> unknown
                && !(unknown.cause() instanceof AlreadyCommittedException)) {
            TxnException cause = new TxnException(
                    "This run of transaction '" + gid() + "' failed, and no abort is confirmed: "
                            + unknown.cause().getMessage(),
                    failure);
            cause.addSuppressed(unknown.cause());
            return Optional.of(new Outcome.Unknown<>(gid(), cause));
        }
        log.info(
                "Transaction {}: its body has failed, and the outcome is {}",
                gid(),
                outcome.getClass().getSimpleName(),
                failure);
        return Optional.of(outcome);
    }

    /** A retry often fails just because the first run has committed, for example on a cart that is empty now. */
    private boolean isCommitted(Throwable failure) {
        try {
            return coordinator
                    .outcome(gid())
                    .filter(earlier -> earlier.state().isCommit())
                    .isPresent();
        } catch (IllegalStateException closed) {
            return false;
        } catch (TxnException e) {
            var unanswered = new LogUnavailableException(
                    "The body of transaction '" + gid() + "' has failed, and the transaction log does not tell whether"
                            + " an earlier run has committed it. No participant was called. Retry with the same gid",
                    e);
            unanswered.addSuppressed(failure);
            throw unanswered;
        }
    }

    private RunRequests requests() {
        return branches.requests(name -> false);
    }

    private void proposeAbort() {
        if (run != null) {
            run.abort(AbortCause.of(AbortCode.OTHER), "the body of the transaction failed");
        }
    }
}
