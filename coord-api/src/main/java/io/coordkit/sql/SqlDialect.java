package io.coordkit.sql;

import io.coordkit.ConfigurationException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.stream.Stream;

/**
 * The kinds of databases that release 1 supported.
 *
 * @deprecated Use {@link DatabaseKind}, which also knows PostgreSQL. This type stays as it is, so that programs which
 *     handle each of its constants still compile.
 */
@Deprecated(since = "0.1.0")
public enum SqlDialect {
    /** MySQL 8 or later, or MariaDB 10.11 or later, with the storage engine InnoDB. */
    MYSQL(DatabaseKind.MYSQL),
    /** H2 2.x in its default mode, which is called REGULAR. */
    H2(DatabaseKind.H2);

    private final DatabaseKind kind;

    SqlDialect(DatabaseKind kind) {
        this.kind = kind;
    }

    /** Returns an SQL expression for the current time by the database's clock, in milliseconds since 1970 UTC. */
    public String nowMillis() {
        return kind.nowMillis();
    }

    /** Returns the SQL statement that changes the definition of a column. */
    public String alterColumn(String table, String column, String definition) {
        return kind.alterColumn(table, column, definition);
    }

    /**
     * Returns the kind of database to which the connection leads.
     *
     * @throws ConfigurationException if the database is not supported, or has no constant in this type
     */
    public static SqlDialect of(Connection connection) throws SQLException {
        DatabaseKind found = DatabaseKind.of(connection);
        return Stream.of(values())
                .filter(dialect -> dialect.kind == found)
                .findFirst()
                .orElseThrow(() -> new ConfigurationException(
                        "SqlDialect does not know PostgreSQL or later databases; use DatabaseKind instead"));
    }
}
