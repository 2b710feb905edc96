package io.coordkit.jdbc.internal.timeout;

import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.sql.Statements;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A statement or a commit that has no answer yet. Thread-safe. */
final class RunningCall {
    /** How long the server has to end the call, before the connection stops waiting. Less for limits below 5 s. */
    private static final Duration TIME_TO_END = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(RunningCall.class);

    private final Statements session;
    private final @Nullable Statement statement;
    private final long began = System.nanoTime();
    private final long allowedNanos;
    private final BooleanSupplier isAbandoned;
    private final CompletableFuture<Void> cancelSent = new CompletableFuture<>();
    private final CompletableFuture<Void> returned = new CompletableFuture<>();

    /** @param statement null for a commit */
    RunningCall(Statements session, @Nullable Statement statement, Duration answerLimit) {
        this(session, statement, answerLimit, answerLimit, () -> false);
    }

    /**
     * @param timeLeft ends the call earlier than the connection's limit would
     * @param isAbandoned whether the caller no longer wants the call to succeed
     */
    RunningCall(
            Statements session,
            @Nullable Statement statement,
            Duration answerLimit,
            Duration timeLeft,
            BooleanSupplier isAbandoned) {
        this.isAbandoned = isAbandoned;
        this.session = session;
        this.statement = statement;
        this.allowedNanos = Math.min(allowed(answerLimit).toNanos(), timeLeft.toNanos());
    }

    /** After this time, a call is ended on the server. */
    static Duration allowed(Duration answerLimit) {
        return answerLimit.minusNanos(Math.min(TIME_TO_END.toNanos(), answerLimit.toNanos() / 5));
    }

    boolean isOverdue() {
        return System.nanoTime() - began >= allowedNanos;
    }

    boolean isAbandoned() {
        return isAbandoned.getAsBoolean();
    }

    void cancel() {
        try {
            session.dialect().cancel(session.connection(), statement);
        } catch (SQLException | RuntimeException e) { // drivers throw both
            log.debug("A statement that takes too long could not be ended on the server", e);
        } finally {
            cancelSent.complete(null);
        }
    }

    /** Returns whether {@link #cancel} has ended, after a short wait. */
    boolean awaitCancel() {
        return await(cancelSent, TIME_TO_END.dividedBy(4));
    }

    /** Notes that the driver has returned from the cancelled call. */
    void returned() {
        returned.complete(null);
    }

    /** Gives the server time to end the cancelled call. Returns whether the driver has returned from it. */
    boolean awaitReturn() {
        return await(returned, TIME_TO_END);
    }

    private static boolean await(CompletableFuture<Void> event, Duration limit) {
        try {
            Uninterruptibly.get(event, limit);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    /** The failure of a cancelled call. Even one that reports success may not have reached the standby. */
    SQLException tooLong(String advice, @Nullable SQLException answer) {
        String cancelled = ", so the statement was cancelled, with an unknown result";
        return new SQLTimeoutException(
                isAbandoned() && !isOverdue()
                        ? "the caller has stopped waiting" + cancelled
                        : "no answer within " + TimeUnit.NANOSECONDS.toMillis(allowedNanos) + " ms" + cancelled + ". "
                                + advice,
                answer == null ? null : answer.getSQLState(),
                answer);
    }
}
