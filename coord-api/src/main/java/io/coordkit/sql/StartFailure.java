package io.coordkit.sql;

import io.coordkit.CoordException;

/**
 * Internal: converts a failure to open a database into an exception with a clear message.
 *
 * @deprecated This class is public by accident. It keeps working, but applications should not use it.
 */
@Deprecated(since = "0.1.0")
public final class StartFailure {
    private StartFailure() {}

    /** Returns the exception to throw. Its message begins with the text {@code database}. */
    public static CoordException of(String database, Throwable failure) {
        return io.coordkit.internal.sql.DatabaseStartFailure.of(database, failure);
    }
}
