package io.coordkit.compatibility;

import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.Patiently;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;

/**
 * A table of what has taken effect for each saga, message key or branch. It is also the memory of external services.
 */
final class Effects {
    private final DataSource database;

    Effects(DataSource database) {
        this.database = database;
    }

    static void createTable(DataSource database) throws SQLException {
        Database.execute(
                database,
                "CREATE TABLE effects (id VARCHAR(99) PRIMARY KEY, subject VARCHAR(40), place INT, what VARCHAR(99))");
    }

    /** Adds an effect in the caller's transaction, also if it is a duplicate. */
    static void add(Connection connection, String subject, String what) throws SQLException {
        insert(connection, UUID.randomUUID().toString(), subject, what);
    }

    /** Adds an effect as an external service does: at once, and only for a new idempotency key. */
    void addOnce(String key, String subject, String what) throws SQLException {
        try (Connection connection = database.getConnection()) {
            insert(connection, key, subject, what);
        } catch (SQLException e) {
            boolean knownKey = String.valueOf(e.getSQLState()).startsWith("23");
            if (!knownKey) {
                throw e;
            }
        }
    }

    /** The effects in their order. */
    List<String> of(String subject) {
        try (Connection connection = database.getConnection()) {
            return of(connection, subject);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    static List<String> of(Connection connection, String subject) throws SQLException {
        try (PreparedStatement query =
                connection.prepareStatement("SELECT what FROM effects WHERE subject = ? ORDER BY place")) {
            query.setString(1, subject);
            try (ResultSet rows = query.executeQuery()) {
                List<String> effects = new ArrayList<>();
                while (rows.next()) {
                    effects.add(rows.getString(1));
                }
                return effects;
            }
        }
    }

    void await(String subject, int count) {
        Patiently.await(
                count + " effects of " + subject,
                Backlog.MAX_WAIT,
                () -> of(subject).size() >= count);
    }

    private static void insert(Connection connection, String id, String subject, String what) throws SQLException {
        int place = of(connection, subject).size();
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO effects VALUES (?, ?, ?, ?)")) {
            insert.setString(1, id);
            insert.setString(2, subject);
            insert.setInt(3, place);
            insert.setString(4, what);
            insert.executeUpdate();
        }
    }
}
