package io.coordkit.jdbc.internal.pool;

import io.coordkit.internal.sql.SqlFailureKind;
import java.sql.SQLException;
import javax.sql.DataSource;

/** The data source gave no connection, so no statement has run. Has the state and the code of the driver's failure. */
public final class NoConnectionException extends SQLException {
    private static final long serialVersionUID = 1L;

    /** Tells a full pool from a database that does not answer. */
    public static NoConnectionException of(DataSource source, Exception failure) {
        return new NoConnectionException(
                KnownPool.ifFull(source, failure).<Exception>map(full -> full).orElse(failure));
    }

    public NoConnectionException(Exception failure) {
        super(
                SqlFailureKind.reason(failure),
                SqlFailureKind.cause(failure).map(SQLException::getSQLState).orElse(null),
                SqlFailureKind.cause(failure).map(SQLException::getErrorCode).orElse(0),
                failure);
    }
}
