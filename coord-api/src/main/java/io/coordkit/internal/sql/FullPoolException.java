package io.coordkit.internal.sql;

import java.sql.SQLException;

/** A pool has given no connection while all of its connections were lent. Its database may be healthy. */
public final class FullPoolException extends SQLException {
    private static final long serialVersionUID = 1L;

    /** @param failure how the wait for a connection has ended. Its state and its code are kept */
    public FullPoolException(int size, Exception failure) {
        super(
                "all " + size + " connections of its pool are in use (" + SqlFailureKind.reason(failure)
                        + "). Enlarge the pool, or find out what holds them",
                SqlFailureKind.cause(failure).map(SQLException::getSQLState).orElse(null),
                SqlFailureKind.cause(failure).map(SQLException::getErrorCode).orElse(0),
                failure);
    }
}
