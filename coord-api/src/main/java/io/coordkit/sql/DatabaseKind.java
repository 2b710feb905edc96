package io.coordkit.sql;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * The supported kinds of databases, with the SQL in which they differ. More constants may be added, so give a
 * {@code switch} a default branch.
 */
public enum DatabaseKind {
    /** MySQL 8 or later, or MariaDB 10.11 or later, with the storage engine InnoDB. */
    MYSQL,

    /** H2 2.x in its default mode, which is called REGULAR. */
    H2,

    /** PostgreSQL 13 or later. */
    POSTGRESQL;

    /** Returns an SQL expression for the current time by the database's clock, in milliseconds since 1970 UTC. */
    public String nowMillis() {
        return Dialect.of(this).nowMillis();
    }

    /**
     * Returns the SQL statement that changes the definition of a column. It is meant for messages that tell users what
     * to run.
     */
    public String alterColumn(String table, String column, String definition) {
        Dialect dialect = Dialect.of(this);
        return dialect.alterTable(table, List.of(dialect.alterColumn(column, definition)));
    }

    /**
     * Returns a statement that deletes at most {@code :limit} rows. Call it with that named parameter.
     *
     * @param condition selects the rows, without the word {@code WHERE}
     */
    public String deleteSome(String table, String condition) {
        return Dialect.of(this).deleteSomeWithoutKey(table, condition);
    }

    /**
     * Returns the clause to append to a locking query, so that the query skips rows which other transactions have
     * locked. Empty for H2, which supports this only since 2.2.220.
     */
    public String skipLocked() {
        return Dialect.of(this).skipLocked();
    }

    /**
     * Returns the kind of database to which the connection leads.
     *
     * @throws ConfigurationException if the database is not supported
     */
    public static DatabaseKind of(Connection connection) throws SQLException {
        return Dialect.of(connection).kind();
    }
}
