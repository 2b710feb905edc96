package io.coordkit.txn.twophase.internal.database;

import io.coordkit.ConfigurationException;
import io.coordkit.CoordException;
import io.coordkit.internal.sql.DatabaseStartFailure;
import io.coordkit.internal.sql.SqlFailureKind;

/** Creates the exceptions for databases that cannot be opened. Each message names the database. */
public final class DatabaseFailure {
    private static final String RIGHTS =
            "GRANT the account all of these rights: SELECT, INSERT, UPDATE, DELETE and CREATE on"
                    + " its schema, and on MySQL XA_RECOVER_ADMIN ON *.*";

    private DatabaseFailure() {}

    /**
     * Returns the exception for a failure. It is a {@link ConfigurationException} if a setting must be changed before
     * another attempt can succeed. {@link DatabaseStartFailure} decides that.
     */
    public static CoordException of(String name, Exception failure) {
        String database = "Database '" + name + "'";
        CoordException known = DatabaseStartFailure.of(database, failure);
        String message = String.valueOf(known.getMessage());
        boolean isNamed = message.startsWith(database);
        if (!(known instanceof ConfigurationException) || (isNamed && !lacksRight(known))) {
            return known;
        }
        return new ConfigurationException(
                (isNamed ? "" : database + " cannot be used: ") + message + (lacksRight(known) ? ". " + RIGHTS : ""),
                known);
    }

    private static boolean lacksRight(CoordException failure) {
        return SqlFailureKind.of(failure) == SqlFailureKind.NO_RIGHT;
    }
}
