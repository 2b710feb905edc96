package io.coordkit.jdbc.internal;

import io.coordkit.CoordException;
import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.sql.SqlFailureKind;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * When work runs again after a failure. There is a short random pause between attempts. An interrupt ends the attempts,
 * and the thread stays interrupted. Immutable.
 *
 * @param time no attempt begins later than this after the first one, once there were {@code leastAttempts}
 * @param after the failures after which the work can run again, because the database has changed nothing
 */
public record SqlRetryPolicy(Duration time, int leastAttempts, Predicate<Exception> after) {
    public static final SqlRetryPolicy NEVER = new SqlRetryPolicy(Duration.ZERO, 1, failure -> false);

    /** The second attempt has a connection that accepts writes, if there is one. */
    static final SqlRetryPolicy AFTER_READ_ONLY =
            afterFailures(Duration.ZERO, SqlFailureKind.READ_ONLY::equals).atLeast(2);

    private static final Backoff BACKOFF = Backoff.forContention(Duration.ofMillis(1), Duration.ofMillis(64));

    /** Retries after deadlocks, serialization failures and lock timeouts. */
    public static SqlRetryPolicy afterContention(Duration time) {
        return afterFailures(time, SqlFailureKind::isContention);
    }

    /** Retries after these failures of the database. An exception of Coordkit is final, whatever its cause. */
    public static SqlRetryPolicy afterFailures(Duration time, Predicate<SqlFailureKind> after) {
        return new SqlRetryPolicy(time, 1, e -> !(e instanceof CoordException) && after.test(SqlFailureKind.of(e)));
    }

    /** Returns these rules with a least number of attempts, for attempts that take long. */
    public SqlRetryPolicy atLeast(int attempts) {
        return new SqlRetryPolicy(time, attempts, after);
    }

    /** One run of the work. */
    @FunctionalInterface
    public interface Attempt<T extends @Nullable Object> {
        /** Runs the attempt with this number, which counts from 1. */
        T run(int number) throws SQLException;
    }

    /** Returns the result of the first attempt that succeeds, or throws the failure of the last one. */
    public <T extends @Nullable Object> T run(Attempt<T> attempt) throws SQLException {
        long began = System.nanoTime();
        for (int number = 1; ; number++) {
            try {
                return attempt.run(number);
            } catch (SQLException | RuntimeException e) { // libraries wrap the database's exception
                boolean inTime = number < leastAttempts || System.nanoTime() - began < time.toNanos();
                if (!inTime || !after.test(e) || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
            BACKOFF.pause(number);
        }
    }
}
