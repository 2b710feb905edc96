package io.coordkit.txn.tcc;

import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.RefusedException;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * The business logic of a participant in TCC (Try-Confirm-Cancel) transactions. Each method runs in a local database
 * transaction. That transaction also records the call in the guard table, by which Coordkit recognises duplicates. So
 * the method is idempotent: it takes effect at most once. If the method throws an exception, the local transaction is
 * rolled back.
 *
 * <p>Write only through the step's Jdbi handle or JDBC connection, and not after the method has returned. Both reject
 * commit and rollback. After a deadlock or a lock timeout, the whole method is retried in a new transaction, even if it
 * has caught the exception itself. So it must have no side effects outside the database transaction. Implementations
 * must be thread-safe.
 *
 * <p>With the Spring Boot starter, writes through Spring join the transaction too; see
 * {@code docs/guides/spring-participants.md}.
 *
 * <p>Actions of the handle's {@code afterCommit} and {@code afterRollback} run when the local transaction has ended,
 * before the reply. They run at most once: not if the process dies, or if the result of the commit is unknown. Their
 * exceptions are logged, and change no outcome.
 *
 * @param <Q> the type of the request
 * @param <R> the type of the try's result; {@code Void} if there is none
 */
public interface TccSteps<Q, R> extends ParticipantSteps<Q, R> {

    /**
     * Checks the request, and reserves what it needs. The result is stored in the same local transaction.
     *
     * @return the result, at most 1 MiB when written; null only if the participant's type has no result
     * @throws RefusedException if the business refuses; the transaction is then aborted. After any other exception, the
     *     try is retried until the transaction's deadline
     */
    @Nullable
    R onTry(StepContext step, Q request) throws SQLException;

    /**
     * Uses the reservation. Runs only after the try has succeeded, and is retried until it succeeds.
     *
     * @param result what the try returned. Null if the participant's type has no result, or had none when the try ran
     */
    void onConfirm(StepContext step, Q request, @Nullable R result) throws SQLException;

    /**
     * Releases the reservation. Runs only after the try has succeeded, and is retried until it succeeds.
     *
     * @param result what the try returned. Null if the participant's type has no result, or had none when the try ran
     */
    void onCancel(StepContext step, Q request, @Nullable R result) throws SQLException;

    /** Returns the steps whose three methods are these lambdas. */
    static <Q, R> TccSteps<Q, R> of(Try<Q, R> onTry, End<Q, R> onConfirm, End<Q, R> onCancel) {
        return new TccSteps<>() {
            @Override
            public @Nullable R onTry(StepContext step, Q request) throws SQLException {
                return onTry.run(step, request);
            }

            @Override
            public void onConfirm(StepContext step, Q request, @Nullable R result) throws SQLException {
                onConfirm.run(step, request, result);
            }

            @Override
            public void onCancel(StepContext step, Q request, @Nullable R result) throws SQLException {
                onCancel.run(step, request, result);
            }
        };
    }

    /** Returns steps that can also confirm many reservations at once; see {@link TccListSteps}. */
    static <Q, R> TccListSteps<Q, R> of(
            Try<Q, R> onTry, End<Q, R> onConfirm, End<Q, R> onCancel, TccListSteps.ListEnd<Q, R> onConfirmList) {
        return new TccListSteps<>() {
            @Override
            public @Nullable R onTry(StepContext step, Q request) throws SQLException {
                return onTry.run(step, request);
            }

            @Override
            public void onConfirm(StepContext step, Q request, @Nullable R result) throws SQLException {
                onConfirm.run(step, request, result);
            }

            @Override
            public void onCancel(StepContext step, Q request, @Nullable R result) throws SQLException {
                onCancel.run(step, request, result);
            }

            @Override
            public void onConfirmList(ConfirmList<Q, R> list) throws SQLException {
                onConfirmList.run(list);
            }
        };
    }

    /** A try as a lambda. */
    @FunctionalInterface
    interface Try<Q, R> {
        /** See {@link TccSteps#onTry}. */
        @Nullable
        R run(StepContext step, Q request) throws SQLException;
    }

    /** A confirm or a cancel as a lambda. */
    @FunctionalInterface
    interface End<Q, R> {
        /** See {@link TccSteps#onConfirm} and {@link TccSteps#onCancel}. */
        void run(StepContext step, Q request, @Nullable R result) throws SQLException;
    }
}
