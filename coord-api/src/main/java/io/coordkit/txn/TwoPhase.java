package io.coordkit.txn;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * The coordinator of distributed transactions with two-phase commit (2PC, XA). The body of a transaction writes to
 * several databases. Each database then prepares, which is a promise to commit when it is told to. If all databases
 * have prepared, the coordinator records the decision, and all of them commit. Otherwise, all of them roll back.
 *
 * <p>The databases hold the row locks of these writes from the first statement until the second phase. So keep
 * transactions short, and write few rows. Thread-safe.
 *
 * <p>Sources: Jim Gray, "Notes on Data Base Operating Systems", 1978; X/Open, "Distributed Transaction Processing: The
 * XA Specification", 1991.
 */
public interface TwoPhase extends TxnService {

    /**
     * Creates a new transaction. Nothing happens before {@link TwoPhaseCall#run}.
     *
     * @param gid the transaction ID: 1 to 64 printable ASCII characters without spaces, case-sensitive. A gid has only
     *     one outcome, so never use the same gid for different work
     * @throws IllegalArgumentException if the gid is malformed
     */
    TwoPhaseCall begin(String gid);

    /**
     * Returns the branches that are prepared in a database and wait for the outcome of their transaction. The list
     * contains only transactions that use this coordinator's log. For each database, the oldest branch comes first.
     *
     * <p>The coordinator scans each database regularly. This method returns the results of the last scans, so the list
     * can be out of date. It also contains the branches of transactions that are running normally and will soon be
     * decided.
     */
    List<InDoubt> inDoubt();

    /** A transaction that has not run yet. Not thread-safe. */
    interface TwoPhaseCall {

        /**
         * Sets how long the transaction may stay undecided, including its body: 1 ms to 1 hour, 10 s by default. If the
         * body takes longer, its connections are closed, and its locks are released. A statement that is still running
         * then fails, and {@code run} throws an exception that names the timeout. No decision is stored in that case, so
         * the gid can be run again.
         */
        TwoPhaseCall timeout(Duration timeout);

        /**
         * Makes {@code run} wait after the decision until every branch has acknowledged it, or until the given time is
         * over. Unlike the default wait, this one also covers the retries of a failed commit or rollback. It replaces the
         * default wait, and {@code coordkit.two-phase.await-phase2}. The outcome is the same with or without a wait.
         *
         * @param maxWait the longest wait, up to 1 hour; zero to return as soon as the decision is durable
         */
        TwoPhaseCall awaitPhase2(Duration maxWait);

        /**
         * Allows this transaction inside a try, or inside a saga's action that can be compensated. It then commits on its
         * own, and stays committed if that step is undone. Without this call, {@code run} throws an
         * {@link IllegalStateException} there. To share the caller's outcome, use {@code StepContext.callChild}.
         */
        default TwoPhaseCall independent() {
            return this;
        }

        /**
         * Makes the transaction commit in three phases. When all branches have voted yes, the coordinator tells them so
         * (pre-commit). It decides when all branches have acknowledged the pre-commit. This needs remote participants
         * that are set up for three phases.
         *
         * <p>If a participant reaches no coordinator for a set time, it ends its branch by itself, so that its locks
         * are released. It commits if it has received the pre-commit, and rolls back otherwise.
         *
         * <p><b>Not safe</b> in a network partition, or if the coordinator crashes and none takes over within that time:
         * one participant may commit while another one rolls back. The transaction then needs an operator
         * ({@link TxnAdmin#needingAttention}). A two-phase commit would keep the locks instead.
         * Source: Dale Skeen, "Nonblocking Commit Protocols", 1981.
         */
        TwoPhaseCall threePhase();

        /**
         * Makes the enlisted participants prepare one after the other, in the order of {@code enlist}. By default, they
         * prepare in parallel. The transaction's own databases always prepare in parallel.
         *
         * <p>A participant locks its rows while it prepares. If two transactions need the same rows at two participants,
         * parallel prepares can deadlock until the timeout. To prevent that, use this option in all such transactions,
         * and enlist the participants in the same order. The first phase then takes the sum of the participants' times.
         * A call that joins an outer transaction ignores this option, so set it on the outermost call.
         */
        TwoPhaseCall prepareInOrder();

        /**
         * Runs {@code body}, which writes to databases and enlists remote participants. Then all branches prepare (in
         * parallel, unless {@link #prepareInOrder} was called), and the coordinator decides.
         *
         * <p>This method returns when every database and participant has answered its first commit or rollback, so the
         * caller sees its writes. It waits until the timeout at most, but allows at least 1 s. If an attempt fails or the
         * time is over, the outcome is the same, and Coordkit retries in the background. An interrupt ends the wait, and
         * the thread stays interrupted.
         *
         * <p>If this method is called inside the body of another transaction, on the same thread and coordinator, it
         * joins that outer transaction. The result is then {@link Outcome.Joined}. If this inner body fails, the outer
         * transaction is rolled back too. The outer {@code run} then throws a {@link TxnException}, even if the outer
         * body catches the failure.
         *
         * <p>If an earlier run with the same transaction ID ({@code gid}) is already decided, the writes of this body
         * are rolled back, and the result is the earlier decision. This also holds if this body fails, for example on a
         * duplicate key. A commit has {@linkplain Outcome.Committed the first run's value}. The SQL of the two bodies is
         * not compared.
         *
         * @throws ReusedGidException if an earlier run has committed the gid with other requests to participants, or
         *     only in other databases
         * @throws AlreadyCommittedException if an earlier run has committed the gid, and its value cannot be returned
         * @throws TxnException if the body failed with a checked exception, which is the cause. An unchecked exception
         *     is thrown as it is. In both cases, everything that this run has written is rolled back
         * @throws LogUnavailableException if the log has not answered for the length of the coordinator's lease. No
         *     participant was called, and the gid can be run again
         * @throws InterruptedException if the thread is interrupted before the decision. The transaction is then
         *     aborted. If the log does not confirm the abort, this method returns {@link Outcome.Unknown} instead, and
         *     the thread stays interrupted. It also stays interrupted if a running last-resource commit succeeds before
         *     it can be cancelled; the outcome is then {@link Outcome.Committed}
         */
        <T> Outcome<T> run(TwoPhaseBody<T> body) throws InterruptedException;

        /**
         * Does the same as {@link #run(TwoPhaseBody)}, and commits the caller's writes in one more database: the one
         * that contains the coordinator's log. When all branches have prepared, {@code work} runs in that database. A
         * single database transaction commits the writes and the decision. So both become durable, or neither.
         * Branches on MySQL and MariaDB are the exception: they prepare after the work, which is rolled back if one of
         * them fails.
         *
         * <p>The log's database is called the last resource. It needs no XA and does not vote. If the transaction has
         * no other branches, it is committed there in one phase.
         *
         * <p>If the work fails, everything is rolled back. This method then throws the exception of the work. A checked
         * exception is thrown as the cause of a {@link TxnException}.
         *
         * <p>The work usually runs on the caller's thread; see {@link LocalWork} for the other cases. If the database
         * rolls the work back because of another transaction, the work runs again. It does not run if a branch has voted
         * no, or if the gid was decided before. The work must not need rows that the body has written, because those
         * rows are locked.
         *
         * @throws IllegalStateException if the coordinator's log is not in a database. Also if this method is called
         *     inside the body of another transaction, because that outer transaction is decided later
         */
        <T> Outcome<T> run(TwoPhaseBody<T> body, LocalWork<T> work) throws InterruptedException;

        /**
         * Does the same as {@link #run(TwoPhaseBody)}, but a retry of a committed gid returns the first run's result, which
         * {@code stored} loads from your tables. Use this if the log cannot store the value, or if a request contains a
         * time or a fresh ID: the requests are not compared with those of the commit.
         *
         * <p>{@code stored} runs on this thread unless this run has made the commit. It runs when all branches
         * have committed. This method waits for that until the
         * transaction's timeout, but for at least 1 s. If the wait ends or {@code stored} throws an exception, the outcome
         * is {@link Outcome.Unknown}. A call that joins an outer transaction ignores {@code stored}.
         */
        <T> Outcome<T> runOrLoad(TwoPhaseBody<T> body, Callable<T> stored) throws InterruptedException;

        /** Combines {@link #run(TwoPhaseBody, LocalWork)} and {@link #runOrLoad(TwoPhaseBody, Callable)}. */
        <T> Outcome<T> runOrLoad(TwoPhaseBody<T> body, LocalWork<T> work, Callable<T> stored)
                throws InterruptedException;
    }

    /** The body of a transaction. If the body throws an exception, everything is rolled back. */
    @FunctionalInterface
    interface TwoPhaseBody<T> {
        /** Writes to databases, enlists remote participants, and returns the value for {@link Outcome.Committed}. */
        T run(TwoPhaseTransaction tx) throws SQLException;
    }
}
