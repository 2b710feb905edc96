package io.coordkit.testkit.sql;

import io.coordkit.testkit.internal.SetUpSql;
import io.coordkit.testkit.server.MySqlServer;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.SqlServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * An account that has rights only in a schema of its own. On MariaDB and MySQL, the schema is a database. Thread-safe.
 *
 * @param name the name of both the account and the schema
 * @param jdbcUrl contains the name and the password
 */
record SchemaAccount(SqlServer server, String name, String jdbcUrl) {
    private static final String DATABASE = "surroundings";
    private static final int RANDOM_DIGITS = 12;

    /** Creates a new account and its empty schema. */
    static SchemaAccount create(SqlServer server) {
        String name = "app_" + random();
        String password = random();
        String administrator;
        if (server instanceof PostgreSqlServer) {
            administrator = server.createDatabase(DATABASE);
            // The default search_path begins with the schema that has the name of the account.
            execute(
                    administrator,
                    List.of(
                            "CREATE ROLE " + name + " LOGIN PASSWORD '" + password + "'",
                            "CREATE SCHEMA AUTHORIZATION " + name));
        } else {
            administrator = server.createDatabase(name);
            execute(
                    administrator,
                    List.of(
                            "CREATE USER " + name + " IDENTIFIED BY '" + password + "'",
                            "GRANT ALL ON " + name + ".* TO " + name));
            if (server instanceof MySqlServer) {
                execute(administrator, List.of("GRANT XA_RECOVER_ADMIN ON *.* TO " + name));
            }
        }
        String login = "user=" + name + "&password=" + password;
        return new SchemaAccount(server, name, administrator.replaceFirst("user=[^&]*(&password=[^&]*)?", login));
    }

    private static String random() {
        return UUID.randomUUID().toString().replace("-", "").substring(0, RANDOM_DIGITS);
    }

    boolean isOnPostgreSql() {
        return server instanceof PostgreSqlServer;
    }

    void execute(String... statements) {
        execute(ordinaryUrl(), List.of(statements));
    }

    /** The first column of all rows. */
    List<String> query(String sql) {
        return SetUpSql.run(
                ordinaryUrl(), "A query of the test has failed: " + sql, connection -> query(connection, sql));
    }

    /** Ignores the account's default isolation, so that statements of the test cause no serialization failures. */
    private String ordinaryUrl() {
        return isOnPostgreSql() ? jdbcUrl + "&options=-c%20default_transaction_isolation=read%5C%20committed" : jdbcUrl;
    }

    private static void execute(String url, List<String> statements) {
        SetUpSql.run(url, "A statement of the test has failed", connection -> {
            for (String sql : statements) {
                execute(connection, sql);
            }
            return true;
        });
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    static List<String> query(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getString(1));
            }
            return values;
        }
    }

    /** The settings of a session that would disturb its next user if a backend changed them, as one text. */
    String settings(Connection connection) throws SQLException {
        String sql = isOnPostgreSql()
                ? "SELECT string_agg(name || '=' || current_setting(name), ', ') FROM unnest(ARRAY['search_path', 'role',"
                        + " 'default_transaction_isolation', 'default_transaction_read_only', 'synchronous_commit',"
                        + " 'statement_timeout', 'lock_timeout', 'idle_in_transaction_session_timeout']) AS name"
                : "SELECT CONCAT_WS(', ', DATABASE(), @@innodb_lock_wait_timeout, @@lock_wait_timeout, @@wait_timeout,"
                        + " @@sql_mode, @@time_zone)";
        return query(connection, sql).get(0);
    }

    /** Has no password. */
    @Override
    public String toString() {
        return name + " on " + server;
    }
}
