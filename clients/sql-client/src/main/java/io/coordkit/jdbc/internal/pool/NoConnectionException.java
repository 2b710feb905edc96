package io.coordkit.jdbc.internal.pool;

import io.coordkit.internal.sql.SqlFailureKind;
import java.sql.SQLException;

/** The data source gave no connection, so no statement has run. Has the state and the code of the driver's failure. */
public final class NoConnectionException extends SQLException {
    private static final long serialVersionUID = 1L;

    public NoConnectionException(Exception failure) {
        super(
                SqlFailureKind.reason(failure),
                SqlFailureKind.cause(failure).map(SQLException::getSQLState).orElse(null),
                SqlFailureKind.cause(failure).map(SQLException::getErrorCode).orElse(0),
                failure);
    }
}
