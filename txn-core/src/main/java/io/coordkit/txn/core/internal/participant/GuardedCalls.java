package io.coordkit.txn.core.internal.participant;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.jdbc.internal.pool.NoConnectionException;
import io.coordkit.sql.SqlErrors;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.internal.CallFailedException;
import io.coordkit.txn.internal.FailureText;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the calls of one guarded participant, and retries a call after a deadlock or a lock timeout. Thread-safe. */
public final class GuardedCalls {
    private static final Logger logger = LoggerFactory.getLogger(GuardedCalls.class);
    private static final Duration RETRY_TIME = Duration.ofSeconds(10);
    private static final Duration MAX_TURN_WAIT = Duration.ofSeconds(1);

    /** Business logic may have wrapped the exception of the database, so every exception is checked. */
    public static final SqlRetryPolicy AFTER_CONTENTION = new SqlRetryPolicy(RETRY_TIME, 1, SqlErrors::isContention);

    /**
     * A longer lock timeout of the database causes a warning, because coordinators wait only 5 s for an answer by
     * default.
     */
    private static final int MAX_LOCK_WAIT_SECONDS = 5;

    private final BranchTurns turns;

    /**
     * Held by the call that is being retried after a rollback, so that only one such call runs at a time. The lock is
     * fair. Calls that wait for it hold no locks in the database.
     */
    private final ReentrantLock rolledBack = new ReentrantLock(true);

    public GuardedCalls(BranchTurns turns) {
        this.turns = turns;
    }

    /**
     * Warns if the database waits long for a locked row. Coordinators retry a call without an answer, and each
     * retried call would block another thread.
     */
    public static void warnIfLong(Dialect.LockWait wait, SqlClient client) {
        ifLong(wait).filter(client::isFirstToReport).ifPresent(logger::warn);
    }

    /** Returns the text of that warning; empty if the wait is short. */
    public static Optional<String> ifLong(Dialect.LockWait wait) {
        if (wait.seconds() > 0 && wait.seconds() <= MAX_LOCK_WAIT_SECONDS) {
            return Optional.empty();
        }
        return Optional.of(
                "The participant's connections wait " + (wait.seconds() == 0 ? "without limit" : wait.seconds() + " s")
                        + " for a locked row. A row that stays locked can delay all its calls for that long. Add "
                        + wait.remedy()
                        + " to the URL of the pool, or set that limit for the account");
    }

    /**
     * Runs the local transactions of a call. The two IDs are the key of its row.
     *
     * @param call names the call in messages
     * @throws TxnException if the outcome is unknown
     */
    public <T> T run(Object call, String gid, String branch, Statements.Call<T> work) {
        return turns.run(gid, branch, RETRY_TIME, () -> repeat(call, work))
                .orElseThrow(() ->
                        new ParticipantBusyException(call + ": an earlier call of this branch is still running", null));
    }

    /** Whether a call is being retried because the database has rolled it back. */
    public boolean isRepeating() {
        return rolledBack.isLocked();
    }

    private <T> T repeat(Object call, Statements.Call<T> work) {
        AtomicInteger attempts = new AtomicInteger();
        try {
            return AFTER_CONTENTION.run(attempt -> {
                attempts.set(attempt);
                return attempt == 1 ? work.run() : inTurn(work);
            });
        } catch (NoConnectionException e) {
            throw new TxnException(
                    call + " got no connection to the participant's database: " + e.getMessage()
                            + ". If the pool is used up by callers that hold a connection while they wait for a"
                            + " transaction, let them return it first, or give the participant a pool of its own."
                            + " See docs/production/pools.md",
                    e);
        } catch (RuntimeException | SQLException e) {
            String failed = call + " failed at attempt " + attempts;
            throw SqlErrors.isContention(e)
                    ? new ParticipantBusyException(failed + ": " + FailureText.of(e), e)
                    : new CallFailedException(failed, e);
        }
    }

    /**
     * Retries a call that the database has rolled back because of another call. Only one such call runs at a time. So
     * it competes only with new calls, and succeeds soon. A call waits at most 1 s for its turn, and then runs anyway.
     */
    private <T> T inTurn(Statements.Call<T> work) throws SQLException {
        boolean turn = awaitTurn();
        try {
            return work.run();
        } finally {
            if (turn) {
                rolledBack.unlock();
            }
        }
    }

    private boolean awaitTurn() {
        try {
            return rolledBack.tryLock(MAX_TURN_WAIT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
