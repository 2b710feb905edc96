package io.coordkit.lock.sql;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.Secrets;
import io.coordkit.sql.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.JdbiException;
import org.jdbi.v3.core.statement.ColonPrefixSqlParser;
import org.jdbi.v3.core.statement.SqlParser;
import org.jdbi.v3.core.statement.SqlStatements;

/** Opens connections that wait only for a limited time for the database's answers. Thread-safe. */
final class Connections {
    static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

    /** How often an operation runs if concurrent transactions on the same rows prevent it. */
    private static final int ATTEMPTS = 5;

    private final Jdbi jdbi;
    private final String place;

    /** @param place the name of the database, as the beginning of messages */
    Connections(DataSource source, String place) {
        // Jdbi would otherwise parse every statement again for each connection that it borrows.
        SqlParser parser = new ColonPrefixSqlParser();
        this.jdbi = Jdbi.create(source).configure(SqlStatements.class, statements -> statements.setSqlParser(parser));
        this.place = place;
    }

    String place() {
        return place;
    }

    /** Opens a connection. Its former time limit is restored when it goes back to its pool. */
    Handle open() {
        Handle handle;
        try {
            handle = jdbi.open();
        } catch (JdbiException e) {
            throw unreachable(e);
        }
        try {
            Connection connection = handle.getConnection();
            int before = connection.getNetworkTimeout();
            connection.setNetworkTimeout(Runnable::run, (int) ANSWER_TIMEOUT.toMillis());
            handle.addCleanable(() -> restore(connection, before));
            return handle;
        } catch (SQLException e) {
            handle.close();
            throw unreachable(e);
        }
    }

    /** Asks the database whether this connection still works. */
    static boolean isValid(Handle handle) {
        try {
            return handle.getConnection().isValid((int) ANSWER_TIMEOUT.toSeconds());
        } catch (SQLException e) {
            return false;
        }
    }

    private static void restore(Connection connection, int timeout) {
        try {
            connection.setNetworkTimeout(Runnable::run, timeout);
        } catch (SQLException e) {
            // The connection is broken, so its pool will not use it again.
        }
    }

    /**
     * Runs an operation on an open connection. Repeats it if the database has rolled it back because of a concurrent
     * transaction.
     *
     * @throws BackendUnreachableException if it fails for another reason
     */
    <T> T run(Handle handle, Function<Handle, T> operation) {
        for (int attempt = 1; true; attempt++) {
            try {
                return operation.apply(handle);
            } catch (JdbiException e) {
                if (attempt == ATTEMPTS || !SqlErrors.isContention(e)) {
                    throw unreachable(e);
                }
            }
        }
    }

    private BackendUnreachableException unreachable(Exception failure) {
        return new BackendUnreachableException(
                place + " failed: " + Secrets.hide(String.valueOf(failure.getMessage())), Secrets.hide(failure));
    }
}
