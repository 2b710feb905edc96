package io.coordkit.sql;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Classifies SQL failures by what the caller must do about them, such as running the transaction again. */
public final class SqlErrors {
    private SqlErrors() {}

    /**
     * Whether the transaction failed because of a concurrent transaction: by a deadlock, a lock timeout or a concurrent
     * update. The caller should then roll back and run the whole transaction again.
     *
     * <p>In rare cases, H2 2.4 reports a deadlock as a general error. The method returns true for this error too.
     */
    public static boolean isContention(@Nullable Throwable failure) {
        return SqlFailureKind.of(failure).isContention();
    }

    /** Whether the database has stopped waiting for a row or table that another transaction has locked. */
    public static boolean isLockTimeout(@Nullable Throwable failure) {
        return SqlFailureKind.of(failure) == SqlFailureKind.LOCK_TIMEOUT;
    }

    /**
     * Whether the database has rolled back the whole transaction, and not only the failed statement. If the caller
     * continued after such a rollback, later writes would be committed without the earlier ones.
     *
     * <p>For a batch, all its failures are checked. A lost connection also counts as a rollback, because drivers with
     * several hosts replace the connection and continue in a new transaction.
     *
     * <p>On PostgreSQL, every failed statement aborts its transaction, until the caller returns to a savepoint. This
     * method does not report that, because the failure does not show whether there is a savepoint.
     *
     * @param connection the connection on which the statement failed. If the result depends on a setting of the server,
     *     this method reads the setting through it
     */
    public static boolean isRollback(SQLException failure, Connection connection) {
        return Stream.iterate(failure, Objects::nonNull, SQLException::getNextException)
                .anyMatch(each -> SqlFailureKind.of(each) == SqlFailureKind.LOST_CONNECTION
                        || Dialect.all()
                                .anyMatch(dialect -> dialect.hasRolledBack(each, new Statements(connection, dialect))));
    }

    /** Whether the database rejected a row because its unique key exists already. */
    public static boolean isDuplicateKey(@Nullable Throwable failure) {
        return SqlFailureKind.of(failure) == SqlFailureKind.DUPLICATE_KEY;
    }

    /** Whether the database rejected the login, or rejected the statement because the account lacks the right. */
    public static boolean isRefusal(SQLException failure) {
        return String.valueOf(failure.getSQLState()).startsWith("28")
                || SqlFailureKind.of(failure) == SqlFailureKind.NO_RIGHT;
    }

    /**
     * Whether a driver threw this unchecked exception in place of an {@link SQLException}, which is its cause. MySQL
     * Connector/J sometimes does this if a connection is cut while the driver reads an answer.
     */
    public static boolean isUnchecked(RuntimeException failure) {
        return failure.getCause() instanceof SQLException;
    }
}
