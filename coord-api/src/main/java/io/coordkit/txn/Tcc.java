package io.coordkit.txn;

import java.time.Duration;
import java.util.concurrent.Callable;

/**
 * The coordinator of distributed transactions with TCC (Try-Confirm-Cancel). Each participant first reserves what it
 * needs (try). If all participants have reserved, the coordinator records the decision to commit, and every participant
 * uses its reservation (confirm). Otherwise, every participant releases its reservation (cancel). A branch is one
 * participant's part of a transaction.
 *
 * <p>The coordinator writes nothing to the log before the decision. It retries confirms and cancels until the
 * participant acknowledges them, also after a crash. If a reservation is neither confirmed nor cancelled for some time,
 * its participant sends an outcome query to the log. Thread-safe.
 *
 * <p>Sources: Pat Helland, "Life beyond Distributed Transactions", CIDR 2007; Guy Pardon, "Try-Confirm/Cancel (TCC)",
 * Atomikos.
 */
public interface Tcc extends TxnService {

    /**
     * Creates a new transaction. Nothing happens before {@link TccCall#run}.
     *
     * @param gid the transaction ID: 1 to 64 printable ASCII characters without spaces, case-sensitive. A gid has only
     *     one outcome, so never use the same gid for different work
     * @throws IllegalArgumentException if the gid is malformed
     */
    TccCall begin(String gid);

    /** A transaction that has not run yet. Not thread-safe. */
    interface TccCall {

        /**
         * Sets how long the transaction may stay undecided: 1 ms to 1 hour, 10 s by default. After this time, it is
         * aborted.
         */
        TccCall timeout(Duration timeout);

        /**
         * Makes {@code run} wait after the decision until every branch has acknowledged it, or until the given time is
         * over. Unlike the default wait, this one also covers the retries of a failed confirm or cancel. It replaces the
         * default wait, and {@code coordkit.tcc.await-phase2}. The outcome is the same with or without a wait.
         *
         * @param maxWait the longest wait, up to 1 hour; zero to return as soon as the decision is durable
         */
        TccCall awaitPhase2(Duration maxWait);

        /**
         * Allows this transaction inside a try, or inside a saga's action that can be compensated. It then commits on its
         * own, and stays committed if that step is undone. Without this call, {@code run} throws an
         * {@link IllegalStateException} there. To share the caller's outcome, use {@code StepContext.callChild}.
         */
        default TccCall independent() {
            return this;
        }

        /**
         * Runs {@code body}, which enlists the branches. Then calls the try of all branches in parallel, and decides.
         *
         * <p>This method returns when every branch has answered its first confirm or cancel, so the caller sees their
         * effects. It waits until the timeout at most, but allows at least 1 s. If an attempt fails or the time is over,
         * the outcome is the same, and Coordkit retries in the background. An interrupt ends the wait, and the thread
         * stays interrupted.
         *
         * <p>Inside a database transaction that may write, such as that of {@code @Transactional}, the decision is stored
         * in that transaction. {@link Outcome.Committed} then means that both commit together. The confirms follow its
         * commit, and the cancels its rollback, after which the gid stays aborted. Any other outcome rolls it back. In a
         * step, a destination or {@code Inbox.once}, this method commits on its own, because that code runs again.
         *
         * <p>If this method is called inside the body of another transaction, on the same thread and coordinator, it
         * adds its branches to that outer transaction. The result is then {@link Outcome.Joined}. If this inner body
         * fails, no participant of the outer transaction is called either. The outer {@code run} then throws a
         * {@link TxnException}, even if the outer body catches the failure.
         *
         * <p>If an earlier run with the same transaction ID ({@code gid}) is already decided, the result is that
         * decision. After a commit, this run has no effect, and returns {@linkplain Outcome.Committed the first run's
         * value}, even if its own body fails.
         *
         * @throws IllegalStateException if the caller's transaction may write, and is not in the log's database. Also if it
         *     can only roll back. No participant was called
         * @throws ReusedGidException if an earlier run has committed the gid with other requests
         * @throws AlreadyCommittedException if an earlier run has committed the gid, and its value cannot be returned
         * @throws LogUnavailableException if the log has not answered for the length of the coordinator's lease, or
         *     does not tell whether an earlier run has committed a gid whose body has failed. No participant was
         *     called, and the gid can be run again
         * @throws InterruptedException if the thread is interrupted while the branches are tried. The transaction is
         *     then aborted. If the log does not confirm the abort, this method returns {@link Outcome.Unknown} instead,
         *     and the thread stays interrupted
         */
        <T> Outcome<T> run(TccBody<T> body) throws InterruptedException;

        /**
         * Does the same as {@link #run(TccBody)}, and commits the caller's local work together with the decision. When
         * every branch has been tried, {@code work} runs in the database that contains the coordinator's log. A single
         * database transaction commits the writes and the decision. So both become durable, or neither.
         *
         * <p>If the work fails, its writes are rolled back and the transaction is aborted. This method then throws the
         * exception of the work. A checked exception is thrown as the cause of a {@link TxnException}.
         *
         * <p>The work usually runs on the caller's thread; see {@link LocalWork} for the other cases. If the database
         * rolls the work back because of another transaction, the work runs again. It does not run if a participant
         * refused the try, or if the gid was decided before.
         *
         * @throws IllegalStateException if the coordinator's log is not in a database. Also if this method is called
         *     inside the body of another transaction, because that outer transaction is decided later
         */
        <T> Outcome<T> run(TccBody<T> body, LocalWork<T> work) throws InterruptedException;

        /**
         * Does the same as {@link #run(TccBody)}, but a retry of a committed gid returns the first run's result, which
         * {@code stored} loads from your tables. Use this if the log cannot store the value, or if a request contains a
         * time or a fresh ID: the requests are not compared with those of the commit.
         *
         * <p>{@code stored} runs on this thread, outside of its transactions, unless this run has made the commit. It runs when all branches
         * have committed. This method waits for that until the
         * transaction's timeout, but for at least 1 s. If the wait ends or {@code stored} throws an exception, the outcome
         * is {@link Outcome.Unknown}. A call that joins an outer transaction ignores {@code stored}.
         */
        <T> Outcome<T> runOrLoad(TccBody<T> body, Callable<T> stored) throws InterruptedException;

        /** Combines {@link #run(TccBody, LocalWork)} and {@link #runOrLoad(TccBody, Callable)}. */
        <T> Outcome<T> runOrLoad(TccBody<T> body, LocalWork<T> work, Callable<T> stored) throws InterruptedException;
    }

    /**
     * The body of a transaction, which adds its branches. If the body throws an exception, {@code run} throws the same
     * exception, unless an earlier run has committed the gid. The enlisted branches are not tried.
     *
     * <p>The body may throw after it has already run some tries through {@link TccTransaction#call}. The transaction is
     * then aborted, and these branches are cancelled. If the exception is a {@link TryFailedException}, {@code run}
     * returns {@link Outcome.Aborted}. It throws any other exception. But if the log does not confirm the abort,
     * {@code run} returns {@link Outcome.Unknown}.
     */
    @FunctionalInterface
    interface TccBody<T> {
        /** Enlists the branches, and returns the value for {@link Outcome.Committed}. */
        T run(TccTransaction tx);
    }
}
