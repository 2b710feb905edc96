package io.coordkit.internal.sql;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.CoordException;
import io.coordkit.internal.logging.Causes;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Converts a failure to open a database into an exception with a clear message. If a user must change something, the
 * result is a {@link ConfigurationException} that says what to do. If a later attempt may succeed without a change, it
 * is a {@link BackendUnreachableException}. Messages and causes contain no secrets.
 */
public final class DatabaseStartFailure {
    private static final String MISMATCH = "Use a data source and a JDBC driver whose versions fit each other";

    private DatabaseStartFailure() {}

    /**
     * Returns the exception to throw.
     *
     * @param database the beginning of the message, for example {@code The database of the transaction log}
     * @param failure the exception of the driver, the pool or a library
     */
    public static CoordException of(String database, Throwable failure) {
        Optional<CoordException> known = Causes.first(CoordException.class, failure);
        if (known.isPresent()) {
            return known.get();
        }
        String reason = SqlFailureKind.reason(failure);
        if (isFromShardingSphere(failure)) { // the usual remedy would blame the tables
            return unparsed(database, reason, failure);
        }
        String silence = Causes.first(FullPoolException.class, failure).isPresent()
                ? " has no free connection: "
                : " did not answer: ";
        return SqlFailureKind.of(failure)
                .remedy()
                .or(() -> isUnsupported(failure) ? Optional.of(MISMATCH) : Optional.empty())
                .<CoordException>map(remedy ->
                        new ConfigurationException(database + " cannot be used: " + reason + ". " + remedy, failure))
                .orElseGet(() -> new BackendUnreachableException(database + silence + reason, failure));
    }

    /**
     * As {@link #of}, for an unchecked exception. A data source that parses SQL may throw one for a statement that it does
     * not know. Coordkit's own exceptions are returned as they are.
     */
    public static RuntimeException ofUnchecked(String database, RuntimeException failure) {
        if (failure.getCause() instanceof SQLException) {
            return of(database, failure);
        }
        String ours = CoordException.class.getPackageName();
        return Stream.of(failure.getStackTrace())
                .map(StackTraceElement::getClassName)
                .takeWhile(type -> !type.startsWith(ours))
                .filter(type -> !type.matches("(java|jdk|sun)\\..*"))
                .findFirst()
                .<RuntimeException>map(thrower -> unparsed(
                        database, thrower + " has thrown " + failure.getClass().getSimpleName(), failure))
                .orElse(failure);
    }

    /** Whether a driver or a pool lacks a feature, a class or a method. No retry changes that. */
    public static boolean isUnsupported(Throwable failure) {
        return Causes.chain(failure)
                .anyMatch(cause -> cause instanceof SQLFeatureNotSupportedException
                        || cause instanceof UnsupportedOperationException
                        || cause instanceof LinkageError
                        || cause instanceof ClassCastException
                        || cause instanceof ClassNotFoundException
                        || cause instanceof NoSuchMethodException);
    }

    private static boolean isFromShardingSphere(Throwable failure) {
        return SqlFailureKind.of(failure) == SqlFailureKind.BAD_STATEMENT
                && SqlFailureKind.cause(failure)
                        .flatMap(sql -> Stream.of(sql.getStackTrace()).findFirst())
                        .filter(thrower -> thrower.getClassName().startsWith("org.apache.shardingsphere."))
                        .isPresent();
    }

    private static ConfigurationException unparsed(String database, String reason, Throwable failure) {
        return new ConfigurationException(
                database + " cannot be used: " + reason + ". If your data source parses SQL, as ShardingSphere does,"
                        + " give Coordkit a pool that connects directly to one database",
                failure);
    }
}
