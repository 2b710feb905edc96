package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.LogUnavailableException;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import io.coordkit.txn.spi.UnreadableEntryException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the outcome of transactions if the log has not answered when the decision was written. Reads the transaction's
 * entry, because the decision may be stored. If there is no entry, proposes to abort. Retries both until the log
 * answers.
 *
 * <p>While the log does not answer, no such requests are sent. Thousands of them would delay the renewal of the lease.
 * When the log answers again, all are sent at once, before new transactions are accepted. Thread-safe.
 */
final class UnknownOutcomeResolver {
    private static final Logger log = LoggerFactory.getLogger(UnknownOutcomeResolver.class);

    /** How long a new transaction waits until the unknown outcomes are resolved. */
    private static final Duration CALLER_WAIT = Duration.ofSeconds(1);
    /**
     * The longest time for which new transactions are rejected because of unknown outcomes. Some outcomes may take
     * longer, for example if a dead machine has locked a row.
     */
    private static final Duration MAX_REFUSAL = Duration.ofSeconds(30);

    private final CoordinatorRuntime runtime;
    private final AtomicLong serial = new AtomicLong();
    /** The transactions whose outcome is still unknown, in the order in which it became unknown. */
    private final Map<Long, Resolution> open = new ConcurrentSkipListMap<>();
    /** Completes when one attempt was made for each outcome that the latest outage of the log has left unknown. */
    private volatile CompletableFuture<Void> firstAttempts = CompletableFuture.completedFuture(null);

    UnknownOutcomeResolver(CoordinatorRuntime runtime) {
        this.runtime = runtime;
    }

    /** @param resolved gets the transaction's entry in the log when the decision is known */
    void resolve(TxnProposal abort, Consumer<TxnRecord> resolved) {
        long number = serial.incrementAndGet();
        Resolution resolution = new Resolution(abort, resolved, () -> open.remove(number));
        open.put(number, resolution);
        resolution.attempt();
    }

    /**
     * Tries to find all unknown outcomes at once. New transactions wait for that. Call this when the log answers again.
     */
    void logIsBack() {
        List<CompletableFuture<Void>> attempts =
                open.values().stream().map(Resolution::attemptNow).toList();
        if (!attempts.isEmpty()) {
            log.info(
                    "{} transactions with an unknown outcome are resolved before new ones are accepted",
                    attempts.size());
            firstAttempts = SharedTimer.completeAfter(
                    MAX_REFUSAL, null, CompletableFuture.allOf(attempts.toArray(CompletableFuture[]::new)));
        }
    }

    /**
     * Waits until the outcomes that an outage has left unknown are resolved, for at most 1 s.
     *
     * @throws LogUnavailableException if that takes longer
     */
    void requireResolved() {
        if (firstAttempts.isDone()) {
            return;
        }
        try {
            Uninterruptibly.get(firstAttempts, CALLER_WAIT);
        } catch (TimeoutException e) {
            throw new LogUnavailableException(
                    "The transaction log was unavailable and answers again. Transactions with an unknown outcome are"
                            + " resolved before new ones are accepted. No participant was called. Run the transaction"
                            + " again in a few seconds",
                    e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("an attempt to resolve a transaction never fails", e);
        }
    }

    /** Finds the outcome of one transaction, in as many attempts as that takes. Thread-safe. */
    final class Resolution {
        private final TxnProposal abort;
        private final Consumer<TxnRecord> resolved;
        private final Runnable afterwards;
        /** Completes at the end of the next attempt that begins after the log has answered again. */
        private CompletableFuture<Void> awaited = new CompletableFuture<>();

        private boolean ended;
        private boolean underWay;
        private boolean again;
        private int failures;
        private int attempts;

        Resolution(TxnProposal abort, Consumer<TxnRecord> resolved, Runnable afterwards) {
            this.abort = abort;
            this.resolved = resolved;
            this.afterwards = afterwards;
        }

        /**
         * Starts an attempt at once, because the log answers again. If an attempt is still running, it began before
         * that and may fail. So another one follows at once if it fails. If the outcome has just been found, makes no
         * attempt.
         */
        synchronized CompletableFuture<Void> attemptNow() {
            if (ended) {
                return awaited;
            }
            awaited.complete(null);
            awaited = new CompletableFuture<>();
            failures = 0;
            if (underWay) {
                again = true;
            } else {
                attempt();
            }
            return awaited;
        }

        synchronized void attempt() {
            underWay = true;
            attempts++;
            runtime.threads().onLogThread(this::ask);
        }

        private void ask() {
            TxnRecord entry;
            try {
                entry = runtime.log()
                        .find(abort.gid())
                        .orElseGet(() ->
                                runtime.log().decide(abort, TxnFacts.NONE.abortedBy(AbortCode.LOG_UNAVAILABLE, "")));
            } catch (UnreadableEntryException e) {
                log.error(
                        "Transaction {}: it stays unfinished until a version that can read it starts. {}",
                        abort.gid(),
                        Runbook.UNFINISHED_TRANSACTION.see(),
                        e);
                end();
                return;
            } catch (RuntimeException e) { // may also be a defect in the log, but no transaction may be forgotten
                failed(e);
                return;
            }
            log.info("Transaction {}: its outcome is known now, {}", abort.gid(), entry.decision());
            try {
                resolved.accept(entry);
            } finally {
                end();
            }
        }

        private synchronized void end() {
            ended = true;
            afterwards.run();
            awaited.complete(null);
        }

        private synchronized void failed(RuntimeException failure) {
            underWay = false;
            if (again) {
                again = false;
                attempt();
                return;
            }
            Duration delay = runtime.delay(++failures);
            log.warn(
                    "Transaction {}: its outcome is still unknown after attempt {}. Next attempt in {} ms, or when the"
                            + " log answers again: {}",
                    abort.gid(),
                    attempts,
                    delay.toMillis(),
                    failure.toString());
            attemptIn(delay, attempts);
            awaited.complete(null);
        }

        private void attemptIn(Duration delay, int made) {
            runtime.threads().scheduler().schedule(delay, () -> attemptAfter(made));
        }

        /** Makes the next attempt. Does nothing if other attempts were made since this one was planned. */
        private synchronized void attemptAfter(int made) {
            if (attempts != made) {
                return;
            }
            if (runtime.membership().isLogAnswering()) {
                attempt();
            } else {
                attemptIn(runtime.retry().max(), made);
            }
        }
    }
}
