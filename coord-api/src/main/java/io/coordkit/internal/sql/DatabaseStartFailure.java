package io.coordkit.internal.sql;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.CoordException;

/**
 * Converts a failure to open a database into an exception with a clear message. If a user must change something, the
 * result is a {@link ConfigurationException} that says what to do. If a later attempt may succeed without a change, it
 * is a {@link BackendUnreachableException}. Messages and causes contain no secrets.
 */
public final class DatabaseStartFailure {
    private DatabaseStartFailure() {}

    /**
     * Returns the exception to throw.
     *
     * @param database the beginning of the message, for example {@code The database of the transaction log}
     * @param failure the exception of the driver, the pool or a library
     */
    public static CoordException of(String database, Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CoordException known) {
                return known;
            }
        }
        String reason = SqlFailureKind.reason(failure);
        return SqlFailureKind.of(failure)
                .remedy()
                .<CoordException>map(remedy ->
                        new ConfigurationException(database + " cannot be used: " + reason + ". " + remedy, failure))
                .orElseGet(() -> new BackendUnreachableException(database + " did not answer: " + reason, failure));
    }
}
