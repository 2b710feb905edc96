package io.coordkit.id.sql;

import io.coordkit.ConfigurationException;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.JdbiException;

/**
 * Checks H2 databases that exist only in memory. By default, H2 deletes such a database when its last connection is
 * closed.
 */
final class H2Memory {
    private H2Memory() {}

    /**
     * Checks that a table still exists after all connections were closed. Call this method while no connection is open.
     */
    static void requireKept(Jdbi jdbi, String jdbcUrl, String table) {
        if (!jdbcUrl.startsWith("jdbc:h2:mem:")) {
            return;
        }
        try {
            jdbi.useHandle(handle -> handle.execute("SELECT 1 FROM " + table + " WHERE 1 = 0"));
        } catch (JdbiException e) {
            throw new ConfigurationException(
                    "This H2 database exists only in memory, and H2 deletes it when its last connection is closed. Ids"
                            + " would then repeat. Add ;DB_CLOSE_DELAY=-1 to the URL",
                    e);
        }
    }
}
