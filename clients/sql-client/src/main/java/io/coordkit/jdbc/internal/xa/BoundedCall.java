package io.coordkit.jdbc.internal.xa;

import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.sql.Statements.Call;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Calls a data source on a new thread, and waits for the answer for a limited time. A data source may have no timeouts
 * of its own, and a server may accept a connection and never answer. After the timeout, the new thread still waits for
 * the answer. It is not interrupted, because an interrupt would close the file of an embedded database for all its
 * users.
 */
final class BoundedCall {
    private BoundedCall() {}

    /**
     * Makes a call and returns its answer.
     *
     * @param late gets an answer that comes after the timeout, to close it
     * @throws SQLException if there is no answer in time, this thread is interrupted, or the call fails
     */
    static <T> T ask(Executor newThread, Duration timeout, Call<T> question, Consumer<T> late) throws SQLException {
        CompletableFuture<T> answer = new CompletableFuture<>();
        newThread.execute(() -> complete(answer, question, late));
        try {
            return answer.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof SQLException refusal) {
                throw refusal;
            }
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw new SQLException(e.getCause());
        } catch (TimeoutException e) {
            return givenUp(answer, new SQLException("no answer within " + LogText.duration(timeout), e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return givenUp(answer, new SQLException("interrupted while waiting for the answer", e));
        }
    }

    private static <T> void complete(CompletableFuture<T> answer, Call<T> question, Consumer<T> late) {
        try {
            T given = question.run();
            if (!answer.complete(given)) {
                late.accept(given);
            }
        } catch (SQLException | RuntimeException | Error e) {
            answer.completeExceptionally(e);
        }
    }

    private static <T> T givenUp(CompletableFuture<T> answer, SQLException why) throws SQLException {
        if (answer.completeExceptionally(why) || answer.isCompletedExceptionally()) {
            throw why;
        }
        return answer.join(); // the answer came at this moment
    }
}
