package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.LocalWork;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.TransactionalLog.Work;
import io.coordkit.txn.spi.TransactionalLog.WorkFailedException;
import java.sql.SQLException;

/**
 * Wraps an {@link Error} that an application's local work has thrown, or a checked exception of another JVM language.
 * The transaction log does not catch these two. Without the wrapper, it could not report that the work has failed, and
 * the outcome would be unknown.
 */
final class FailedWork extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private FailedWork(Throwable cause) {
        super(LogText.printable(cause).toString(), cause);
    }

    /** Returns the local work in the form that a transaction log can run. */
    static <T> Work of(LocalWork<T> work, T value) {
        return connection -> {
            try {
                work.run(connection, value);
            } catch (RuntimeException | SQLException e) {
                throw e;
            } catch (Throwable e) { // thrown to the caller after the log has rolled back
                throw new FailedWork(e);
            }
        };
    }

    /** Tells callers why the transaction was aborted. This is the work's own text only if its business code refused. */
    static String reason(WorkFailedException failure) {
        return failure.getCause() instanceof RefusedException refused
                ? "refused: " + refused.getMessage()
                : "the local work of the transaction failed";
    }

    /**
     * Returns the exception for the caller. This is the exception that the work has thrown. A checked exception stays
     * wrapped in a {@link WorkFailedException}.
     */
    static RuntimeException thrown(WorkFailedException failure) {
        Throwable cause = failure.getCause() instanceof FailedWork wrapped ? wrapped.getCause() : failure.getCause();
        if (cause instanceof Error error) {
            throw error;
        }
        return cause instanceof RuntimeException unchecked ? unchecked : failure;
    }
}
