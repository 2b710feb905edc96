package io.coordkit.compatibility;

import io.coordkit.product.fixtures.Database;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Saves a database as SQL statements, one per line, and loads it. */
final class SqlDump {
    private SqlDump() {}

    static void write(Database kind, DataSource database, Path file) throws Exception {
        try (Connection connection = database.getConnection()) {
            List<String> lines = switch (kind) {
                case H2 ->
                    column(connection, "SCRIPT NOPASSWORDS NOSETTINGS", 1).stream()
                            .filter(line -> !line.startsWith("CREATE USER") && !line.startsWith("--"))
                            .toList();
                case MARIADB -> ofMySql(connection);
                case POSTGRESQL -> ofPostgreSql(database.unwrap(PGSimpleDataSource.class));
            };
            Files.write(
                    file, lines.stream().map(line -> line.replace('\n', ' ')).toList());
        }
    }

    /** Leaves out the settings of {@code pg_dump} and its commands for {@code psql}, which depend on its version. */
    private static List<String> ofPostgreSql(PGSimpleDataSource database) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("pg_dump", "--inserts", "--no-owner", "--no-privileges")
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment()
                .putAll(Map.of(
                        "PGHOST", database.getServerNames()[0],
                        "PGPORT", Integer.toString(database.getPortNumbers()[0]),
                        "PGDATABASE", database.getDatabaseName(),
                        "PGUSER", database.getUser(),
                        "PGPASSWORD", Objects.toString(database.getPassword(), "")));
        Process dump = builder.start();
        String script = new String(dump.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (dump.waitFor() != 0) {
            throw new IllegalStateException("pg_dump has failed; see its message above");
        }
        return Stream.of(script.replaceAll("(?m)^(--|\\\\|SET |SELECT pg_catalog.set_config).*", "")
                        .split(";\n", -1))
                .map(String::strip)
                .filter(statement -> !statement.isEmpty())
                .toList();
    }

    private static List<String> ofMySql(Connection connection) throws SQLException {
        List<String> lines = new ArrayList<>();
        for (String table : column(connection, "SHOW TABLES", 1)) {
            lines.addAll(column(connection, "SHOW CREATE TABLE " + table, 2));
            try (Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery("SELECT * FROM " + table)) {
                while (rows.next()) {
                    List<String> values = new ArrayList<>();
                    for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                        values.add(literal(rows.getObject(i)));
                    }
                    lines.add("INSERT INTO " + table + " VALUES (" + String.join(", ", values) + ")");
                }
            }
        }
        return lines;
    }

    private static String literal(Object value) {
        if (value instanceof byte[] bytes) {
            return "X'" + HexFormat.of().formatHex(bytes) + "'";
        }
        return value instanceof String text ? "'" + text.replace("\\", "\\\\").replace("'", "''") + "'" : "" + value;
    }

    private static List<String> column(Connection connection, String query, int column) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getString(column));
            }
            return values;
        }
    }

    /** Creates a database with the content of a file. */
    static DataSource load(Database kind, Path file) throws Exception {
        return load(kind.create(), file);
    }

    /** As {@link #load(Database, Path)}, followed by the step that the upgrade of TCC participants needs on H2. */
    static DataSource loadForParticipants(Database kind, Path file) throws Exception {
        DataSource database = load(kind, file);
        if (kind == Database.H2) {
            addColumnsOfParticipants(database);
        }
        return database;
    }

    /** A start never alters a table of H2, and those of releases 1 to 3 lack columns. */
    private static void addColumnsOfParticipants(DataSource h2) throws SQLException {
        for (String number : List.of("001", "002")) {
            Database.execute(
                    h2,
                    "RUNSCRIPT FROM 'classpath:/io/coordkit/txn/tcc/tables/h2/R__coordkit_txn_tcc_" + number + ".sql'");
        }
    }

    /** Fills an empty database with the content of a file, and returns it. */
    static DataSource load(DataSource database, Path file) throws Exception {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            for (String sql : Files.readAllLines(file)) {
                statement.execute(sql);
            }
        }
        return database;
    }
}
