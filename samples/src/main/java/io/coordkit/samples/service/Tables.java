package io.coordkit.samples.service;

import io.coordkit.sql.SqlSchema;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/** Creates the tables of a service with one script per table and kind of database. */
public final class Tables {
    private Tables() {}

    /**
     * Creates missing tables.
     *
     * @param owner a class in the package with the scripts, see {@link SqlSchema}
     * @throws StartupException if a table cannot be created
     */
    @SuppressWarnings("deprecation") // an application would use a migration tool
    public static void ensure(DataSource database, Class<?> owner, String... names) {
        for (String name : names) {
            try (Connection connection = database.getConnection()) {
                SqlSchema.ensure(connection, name, owner);
            } catch (SQLException e) {
                throw new StartupException("table " + name + " cannot be created: " + e.getMessage(), e);
            }
        }
    }
}
