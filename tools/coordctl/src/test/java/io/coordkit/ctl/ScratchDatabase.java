package io.coordkit.ctl;

import io.coordkit.sql.DatabaseKind;
import io.coordkit.testkit.server.H2Databases;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.SqlServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;

/**
 * A new database with an empty schema, and an account that has no rights in it yet.
 *
 * @param name the name of the database, the schema and the account
 */
record ScratchDatabase(DatabaseKind kind, String name, String adminUrl, String url) {
    static final String PASSWORD = "n0t4y0urEyes";

    static ScratchDatabase on(SqlServer server) throws SQLException {
        String name = newName();
        String admin = server.createDatabase(name);
        String url = admin.replaceFirst("user=[^&]*(&password=[^&]*)?", "user=" + name + "&password=" + PASSWORD);
        return server instanceof PostgreSqlServer
                ? new ScratchDatabase(DatabaseKind.POSTGRESQL, name, admin, url)
                        .run(
                                "CREATE ROLE @ LOGIN PASSWORD '" + PASSWORD + "'",
                                "CREATE SCHEMA @",
                                "GRANT USAGE ON SCHEMA @ TO @")
                : new ScratchDatabase(DatabaseKind.MYSQL, name, admin, url)
                        .run("CREATE USER @ IDENTIFIED BY '" + PASSWORD + "'", "GRANT SHOW VIEW ON @.* TO @");
    }

    /** Only an administrator may name settings in the URL of H2. */
    static ScratchDatabase on(H2Databases h2) throws SQLException {
        String name = newName();
        String admin = h2.createDatabase(name);
        String url = admin.split(";", 2)[0] + ";USER=" + name + ";PASSWORD=" + PASSWORD;
        return new ScratchDatabase(DatabaseKind.H2, name, admin + ";DB_CLOSE_DELAY=-1", url)
                .run("CREATE USER @ PASSWORD '" + PASSWORD + "'", "CREATE SCHEMA @");
    }

    private static String newName() {
        return "ctl_" + UUID.randomUUID().toString().substring(0, 8);
    }

    /** Runs statements as the administrator. An {@code @} stands for the name. */
    ScratchDatabase run(String... statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection(adminUrl);
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql.replace("@", name));
            }
        }
        return this;
    }

    /** Applies the output of {@code coordctl schema}, and lets the account read and write all tables. */
    ScratchDatabase withTables(String... options) throws SQLException {
        List<String> arguments =
                new ArrayList<>(List.of("schema", "--for", kind.name().toLowerCase(Locale.ROOT), "--schema", name));
        arguments.addAll(List.of(options));
        run(Ctl.run(arguments.toArray(String[]::new))
                .expect(ExitCode.DONE)
                .out()
                .split(";\n", 0));
        return run("GRANT SELECT, INSERT, UPDATE, DELETE ON "
                + switch (kind) {
                    case POSTGRESQL -> "ALL TABLES IN SCHEMA @";
                    case MYSQL -> "@.*";
                    case H2 -> "SCHEMA @";
                }
                + " TO @");
    }

    /** The tables of the schema, in lower case. */
    List<String> tables() throws SQLException {
        List<String> tables = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(adminUrl);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(
                        "SELECT LOWER(table_name) FROM information_schema.tables WHERE table_schema IN ('" + name
                                + "', '" + name.toUpperCase(Locale.ROOT) + "')")) {
            while (rows.next()) {
                tables.add(rows.getString(1).replace('\u0131', 'i')); // H2 follows the Turkish locale of the tests
            }
        }
        return tables;
    }
}
