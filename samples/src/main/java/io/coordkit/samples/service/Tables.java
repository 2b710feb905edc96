package io.coordkit.samples.service;

import io.coordkit.sql.DatabaseKind;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import javax.sql.DataSource;

/**
 * Creates the tables of a service with one script per table and kind of database, such as {@code orders-h2.sql}. A real
 * application would use a migration tool.
 */
public final class Tables {
    /** PostgreSQL reports these in spite of {@code IF NOT EXISTS}, if another process creates the same object. */
    private static final Set<String> CREATED_MEANWHILE = Set.of("23505", "42P07", "42710");

    private Tables() {}

    /**
     * Creates missing tables. Several processes may do this at once.
     *
     * @param owner a class in the package with the scripts
     * @throws StartupException if a table cannot be created
     */
    public static void ensure(DataSource database, Class<?> owner, String... names) {
        for (String name : names) {
            try (Connection connection = database.getConnection()) {
                // On an existing table, the script would need more rights, and wait for unfinished transactions.
                if (!exists(connection, name)) {
                    create(connection, owner, name);
                }
            } catch (SQLException e) {
                throw new StartupException("table " + name + " cannot be created: " + e.getMessage(), e);
            }
        }
    }

    /** Runs the script of one table. */
    public static void create(Connection connection, Class<?> owner, String name) throws SQLException {
        String file = name + "-" + DatabaseKind.of(connection).name().toLowerCase(Locale.ROOT) + ".sql";
        for (String sql : read(owner, file).strip().split(";", 0)) {
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            } catch (SQLException e) {
                if (!CREATED_MEANWHILE.contains(String.valueOf(e.getSQLState()))) {
                    throw e;
                }
            }
        }
    }

    private static boolean exists(Connection connection, String name) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return statement.execute("SELECT 1 FROM " + name + " WHERE 1 = 0");
        } catch (SQLException e) {
            if (String.valueOf(e.getSQLState()).matches("42S0.|42P01")) { // no such table
                return false;
            }
            throw e;
        }
    }

    private static String read(Class<?> owner, String file) {
        try (InputStream script = Objects.requireNonNull(owner.getResourceAsStream(file), file)) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
