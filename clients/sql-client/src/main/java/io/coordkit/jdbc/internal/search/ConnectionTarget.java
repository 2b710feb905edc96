package io.coordkit.jdbc.internal.search;

import io.coordkit.internal.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Where the unqualified names of a connection lead, and with whose rights. Immutable. */
record ConnectionTarget(String url, List<String> schemas, String user) {
    private static final String FAILED_TRANSACTION = "25P02";

    static ConnectionTarget of(Statements sql) throws SQLException {
        return new ConnectionTarget(
                String.valueOf(sql.connection().getMetaData().getURL()),
                sql.dialect().searchPath(sql),
                sql.one(row -> row.getString(1), "SELECT CURRENT_USER"));
    }

    /** Empty if the connection's last user has left a failed transaction. */
    static Optional<ConnectionTarget> find(Connection connection) throws SQLException {
        try {
            return Optional.of(of(Statements.on(connection)));
        } catch (SQLException e) {
            if (FAILED_TRANSACTION.equals(e.getSQLState())) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
