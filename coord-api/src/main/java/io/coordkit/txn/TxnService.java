package io.coordkit.txn;

import io.coordkit.txn.internal.SingleRuns;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The operations that all transaction coordinators share, such as querying a transaction's outcome. Thread-safe. */
public interface TxnService extends AutoCloseable {

    /**
     * Runs a transaction unless it is decided or running already, and returns its outcome. Use this for requests that
     * may arrive several times.
     *
     * <pre>{@code
     * tcc.runOnce(gid, ofSeconds(20), () -> tcc.begin(gid).run(tx -> tx.enlist(STOCK, order))).orElseThrow();
     * }</pre>
     *
     * <ul>
     *   <li>If the log has a decision, {@code work} does not run. The log forgets a decision after its retention.
     *   <li>Concurrent callers of this service with the same gid share one run, and get its outcome. If that run throws
     *       an exception, only its own caller gets it. The next caller then reads the log, and runs its own work if
     *       there is no decision. An interrupted run is usually aborted, so the other callers get that abort.
     *   <li>If the outcome of the run is {@link Outcome.Unknown}, this method waits for the decision in the log.
     * </ul>
     *
     * <p><b>Several processes</b> or coordinators do not share a run. Until the log has a decision, each of them may
     * run its own {@code work}, also at the same time or after a crash. All get the same decision, and each branch
     * takes effect at most once. So every run must enlist the same participants, and its other side effects must be
     * idempotent.
     *
     * <p>The default implementation shares no runs between callers. A wrapper of a service must forward this method.
     *
     * @param wait how long to wait for other callers and after an unknown outcome, in total: zero to 1 day. The time of
     *     the caller's own work does not count. A read of the log that has begun is not cut short
     * @param work runs the transaction with this gid on this service, on the caller's thread
     * @return {@link Outcome.Committed} or {@link Outcome.Aborted}. It has no value
     * @throws OutcomeUnknownException if the wait ends without a decision. An interrupt ends the wait too, and the
     *     thread stays interrupted. Call this method again later.
     * @throws ReusedGidException if TCC has committed the gid of a two-phase commit, or the reverse. Also if the work
     *     has run, and has no participant in common with the commit. Requests are not compared, so they may contain a
     *     time or a fresh ID
     * @throws TxnException if the log cannot be read at first, for example a {@link LogUnavailableException}. The work
     *     of this caller has not run then
     * @throws IllegalStateException if this method is called inside its own work, or inside the body of a transaction
     *     of this service. Also if the work has run another gid
     * @throws InterruptedException if the caller's own work throws it
     */
    default Outcome<Void> runOnce(String gid, Duration wait, Run work) throws InterruptedException {
        return new SingleRuns(this::outcome, System::nanoTime).run(gid, wait, work);
    }

    /** The work of {@link #runOnce}. */
    @FunctionalInterface
    interface Run {
        /** Runs the transaction, and returns its outcome. */
        Outcome<?> run() throws InterruptedException;
    }

    /**
     * Reads from the log how a transaction is decided; empty if it is not decided. Changes nothing.
     *
     * @throws TxnException if the log cannot be read
     */
    Optional<TxnStatus> outcome(String gid);

    /**
     * Returns why a transaction was aborted, as a code; empty if the transaction is not aborted. Changes nothing. If
     * this service aborted the transaction within the last minute, it usually answers without reading the log.
     *
     * <p>The code is {@link AbortCode#OTHER} if the log does not contain the cause, for example because its table lacks
     * the column {@code abort_code}.
     *
     * <p>If the body of a two-phase commit has failed after its timeout, the transaction has no decision. The service that
     * ran it then returns {@link AbortCode#TIMED_OUT} from its memory, until the gid runs there again or is decided.
     *
     * @throws TxnException if the log cannot be read
     */
    default Optional<AbortCause> abortCause(String gid) {
        return outcome(gid)
                .filter(decided -> !decided.state().isCommit())
                .map(aborted -> AbortCause.of(AbortCode.OTHER));
    }

    /**
     * Returns the final decision about a transaction. If the transaction is not decided yet, this method aborts it,
     * even if a coordinator is still calling its participants.
     *
     * @throws TxnException if the log did not answer. The transaction may then be aborted or not
     */
    TxnStatus resolve(String gid);

    /**
     * Returns the transactions that are decided and whose second phase is not finished, oldest first.
     *
     * @param limit the greatest number of transactions to return
     * @throws TxnException if the log cannot be read
     */
    List<TxnStatus> unfinished(int limit);

    /**
     * Returns the endpoint that tells participants the outcome of their reservations. Cannot be used after
     * {@link #close}.
     */
    InquiryEndpoint inquiries();

    /** Returns the tools for operators. Cannot be used after {@link #close}. */
    TxnAdmin admin();

    /**
     * Accepts no more transactions, and stops. Unfinished transactions stay in the log. If another coordinator uses the
     * log, it takes them over at once. Otherwise, this coordinator resumes them at its next startup.
     */
    @Override
    void close();
}
