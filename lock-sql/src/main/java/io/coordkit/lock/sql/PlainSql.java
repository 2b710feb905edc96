package io.coordkit.lock.sql;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.statement.UnableToExecuteStatementException;

/**
 * Runs the statements of requests and releases directly through JDBC. Jdbi's own statements would double the processor
 * time that a lock takes in this process. Failures are Jdbi's exceptions, so callers treat both kinds alike. Stateless.
 */
final class PlainSql {
    private PlainSql() {}

    /** Reads the current row of a result. */
    @FunctionalInterface
    interface Row<T> {
        T read(ResultSet row) throws SQLException;
    }

    /** Runs a statement that returns no rows. */
    static void update(Handle handle, String sql, Object... arguments) {
        try (PreparedStatement statement = handle.getConnection().prepareStatement(sql)) {
            bind(statement, arguments).executeUpdate();
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    /** Runs a statement, and returns the value that it has written to the column. Empty if it has changed no row. */
    static Optional<Long> updateReturning(Handle handle, String column, String sql, Object... arguments) {
        try (PreparedStatement statement = handle.getConnection().prepareStatement(sql, new String[] {column})) {
            bind(statement, arguments).executeUpdate();
            return first(statement.getGeneratedKeys(), row -> row.getLong(1));
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    /** Runs a query, and returns its first row. Empty if there is none. */
    static <T> Optional<T> query(Handle handle, Row<T> reader, String sql, Object... arguments) {
        try (PreparedStatement statement = handle.getConnection().prepareStatement(sql)) {
            return first(bind(statement, arguments).executeQuery(), reader);
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    private static PreparedStatement bind(PreparedStatement statement, Object... arguments) throws SQLException {
        for (int i = 0; i < arguments.length; i++) {
            statement.setObject(i + 1, arguments[i]);
        }
        return statement;
    }

    private static <T> Optional<T> first(ResultSet rows, Row<T> reader) throws SQLException {
        try (rows) {
            return rows.next() ? Optional.of(reader.read(rows)) : Optional.empty();
        }
    }

    private static UnableToExecuteStatementException failure(SQLException cause) {
        return new UnableToExecuteStatementException(cause.getMessage(), cause, null);
    }
}
