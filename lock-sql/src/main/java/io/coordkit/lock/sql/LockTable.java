package io.coordkit.lock.sql;

import io.coordkit.internal.sql.StartFailure;
import io.coordkit.sql.CommitDurability;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.sql.SqlSchema;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;

/** Finds or creates the lock table of a database. Stateless. */
final class LockTable {
    private static final String TABLE = "coordkit_lock";

    private LockTable() {}

    /**
     * Checks the database, creates the lock table if it is missing, and returns the statements for it.
     *
     * @param place the name of the database, as the beginning of messages
     * @throws io.coordkit.ConfigurationException if the database is unsuitable; the message says what to do
     * @throws io.coordkit.BackendUnreachableException if the database does not answer
     */
    static LockRows prepare(DataSource source, String place) {
        try (Connection connection = source.getConnection()) {
            CommitDurability.require(connection);
            SqlSchema.ensure(connection, TABLE, LockTable.class);
            DatabaseKind dialect = DatabaseKind.of(connection);
            String table = schema(connection, dialect) + "." + TABLE;
            return dialect == DatabaseKind.POSTGRESQL
                    ? new PostgreSqlRows(table, dialect.nowMillis())
                    : new LockRows(table, dialect.nowMillis(), dialect == DatabaseKind.MYSQL ? "LAST_INSERT_ID" : "");
        } catch (SQLException | RuntimeException e) {
            throw StartFailure.of(place, e);
        }
    }

    /**
     * Returns the schema that contains the table, quoted. Without the schema, connections with different default
     * schemas would use different tables, so that a lock could have two holders.
     */
    private static String schema(Connection connection, DatabaseKind dialect) throws SQLException {
        String query = switch (dialect) {
            case POSTGRESQL ->
                "SELECT quote_ident(nspname) FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace"
                        + " WHERE c.oid = to_regclass('" + TABLE + "')";
            case MYSQL -> "SELECT CONCAT('`', REPLACE(DATABASE(), '`', '``'), '`')";
            case H2 -> "SELECT QUOTE_IDENT(CURRENT_SCHEMA)";
        };
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            rows.next();
            return rows.getString(1);
        }
    }
}
