package io.coordkit.jdbc.internal;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Statements that are ended on the server if they take too long, while {@link Overruns} watches them. A statement that
 * was cancelled fails, also if the server reports success. Not thread-safe.
 */
public class LimitedStatements extends Statements {
    private final Duration answerLimit;
    private final AtomicReference<@Nullable RunningCall> running = new AtomicReference<>();

    /** @param answerLimit how long the connection waits for an answer */
    protected LimitedStatements(Connection connection, Dialect dialect, Duration answerLimit) {
        super(connection, dialect);
        this.answerLimit = answerLimit;
    }

    @Override
    protected <T> T run(@Nullable Statement statement, Call<T> call) throws SQLException {
        RunningCall mine = new RunningCall(this, statement, answerLimit);
        running.set(mine);
        T result;
        try {
            result = call.run();
        } catch (SQLException e) {
            throw isCancelled(mine) ? mine.tooLong(e) : e;
        } catch (RuntimeException | Error e) {
            isCancelled(mine);
            throw e;
        }
        if (isCancelled(mine)) {
            throw mine.tooLong(null);
        }
        if (!dialect().isConfirmed(() -> statement == null ? connection().getWarnings() : statement.getWarnings())) {
            throw new SQLTimeoutException("The commit was cancelled while it waited for a standby. It may stand");
        }
        return result;
    }

    /** If the call was cancelled, waits until the server has that message. It could hit a later statement otherwise. */
    private boolean isCancelled(RunningCall mine) {
        if (running.compareAndSet(mine, null)) {
            return false;
        }
        if (!mine.awaitCancel()) {
            notRestored(new SQLTimeoutException("The server may still cancel a later statement"));
        }
        return true;
    }

    /** If the running call is overdue, returns the task that ends it. Any thread may call this. */
    Optional<Runnable> overrun() {
        RunningCall call = running.get();
        return call != null && call.isOverdue() && running.compareAndSet(call, null)
                ? Optional.of(call::cancel)
                : Optional.empty();
    }
}
