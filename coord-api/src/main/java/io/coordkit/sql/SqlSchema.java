package io.coordkit.sql;

import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Internal: creates and checks tables, using SQL scripts. A script is a resource in the package of the class
 * {@code owner}, named {@code <table>-postgresql.sql}, {@code <table>-mysql.sql} or {@code <table>-h2.sql}.
 *
 * @deprecated This class is public by accident. It keeps working, but applications should not use it.
 */
@Deprecated(since = "0.1.0")
public final class SqlSchema {
    private SqlSchema() {}

    /** Creates the table if it does not exist, and then checks it as {@link #check} does. */
    public static void ensure(Connection connection, String table, Class<?> owner) throws SQLException {
        Statements sql = Statements.on(connection);
        TableCatalog.of(sql, Optional.empty()).ensure(sql, table, owner);
    }

    /** Creates the table if it does not exist. An existing table is not checked. */
    public static void create(Connection connection, String table, Class<?> owner) throws SQLException {
        Statements sql = Statements.on(connection);
        TableCatalog.of(sql, Optional.empty()).create(sql, table, owner);
    }

    /** Runs statements that create tables or indexes unless they exist. Several processes may do this at once. */
    public static void define(Connection connection, String... statements) throws SQLException {
        Statements sql = Statements.on(connection);
        sql.dialect()
                .define(
                        sql,
                        Stream.of(statements).filter(each -> !each.isBlank()).toList());
    }

    /** Checks that the table matches its script, and that the account can write to it. */
    public static void check(Connection connection, String table, Class<?> owner) throws SQLException {
        Statements sql = Statements.on(connection);
        TableCatalog.of(sql, Optional.empty()).check(sql, table, owner);
    }

    /** Returns the largest whole number that a column can store, or {@link Long#MAX_VALUE} if that is unknown. */
    public static long largest(Connection connection, String table, String column) throws SQLException {
        Statements sql = Statements.on(connection);
        return TableCatalog.largest(sql, TableCatalog.of(sql, Optional.empty()).find(sql, table), column);
    }
}
