package io.coordkit.lock.sql;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.concurrent.CallTimeouts;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.jdbc.internal.pool.NoConnectionException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/** Runs work in the database on other threads, and reports its result within a timeout. Thread-safe. */
final class SqlLockCalls implements AutoCloseable {
    static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration REPEAT_FOR = Duration.ofSeconds(3);

    private final Executor threads;
    private final String label;
    private final SqlRetryPolicy repeats;
    private final CallTimeouts timeouts = new CallTimeouts(ANSWER_TIMEOUT);
    private volatile boolean closed;

    /**
     * All work on locks is idempotent, so it also runs again if its connection was lost.
     *
     * @param label the name of the database, as the beginning of messages
     * @param repeatAfter the other failures after which work runs again
     */
    SqlLockCalls(Executor threads, String label, Predicate<SqlFailureKind> repeatAfter) {
        Predicate<SqlFailureKind> after = repeatAfter.or(SqlFailureKind.LOST_CONNECTION::equals);
        this.repeats = new SqlRetryPolicy(
                REPEAT_FOR, 1, e -> !(e instanceof NoConnectionException) && after.test(SqlFailureKind.of(e)));
        this.threads = threads;
        this.label = label;
    }

    /**
     * Runs work on a connection of the executor. If there is none when the time for an answer is over, the work never
     * runs. Otherwise it could run after later work, such as a release.
     */
    <T> CompletableFuture<T> call(SqlExecutor executor, SqlExecutor.Work<T> work) {
        if (closed) {
            return CompletableFuture.failedFuture(new BackendUnreachableException(label + " is closed", null));
        }
        executor.noteLockCall();
        CompletableFuture<T> answer = new CompletableFuture<>();
        threads.execute(() -> {
            if (!answer.isDone()) {
                complete(answer, executor, work);
            }
        });
        return timeouts.limit(answer)
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(failure instanceof TimeoutException ? noAnswer() : failure));
    }

    private BackendUnreachableException noAnswer() {
        return new BackendUnreachableException(
                label + " did not answer within " + LogText.duration(ANSWER_TIMEOUT)
                        + ", or its connection pool had no free connection",
                null);
    }

    private <T> void complete(CompletableFuture<T> answer, SqlExecutor executor, SqlExecutor.Work<T> work) {
        try {
            answer.complete(executor.call(repeats, session -> {
                if (answer.isDone()) {
                    throw new CancellationException("the connection was opened too late");
                }
                return work.run(session);
            }));
        } catch (RuntimeException | Error e) {
            answer.completeExceptionally(e);
        }
    }

    /** Running and queued calls end normally. No thread is interrupted, because that would close an H2 database. */
    @Override
    public void close() {
        closed = true;
    }
}
