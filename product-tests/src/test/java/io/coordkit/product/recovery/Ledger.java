package io.coordkit.product.recovery;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import org.jdbi.v3.core.Jdbi;

/**
 * The business table. Work that promises a later effect books +1, and that effect books -1. So an entry that does not
 * balance is unfinished, lost or done twice.
 */
record Ledger(Jdbi database) {
    static Ledger create(String url) {
        Jdbi database = Jdbi.create(url);
        database.useHandle(db -> {
            db.execute("CREATE TABLE ledger (entry text, amount int, booked timestamptz DEFAULT now())");
            db.execute("CREATE TABLE stock AS SELECT 0 AS n");
        });
        return new Ledger(database);
    }

    static void promise(Connection connection, String effect, String id) {
        book(connection, effect + " of " + id, 1);
    }

    static void fulfil(Connection connection, String effect, String id) {
        book(connection, effect + " of " + id, -1);
    }

    private static void book(Connection connection, String entry, int amount) {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO ledger VALUES (?, ?)")) {
            insert.setString(1, entry);
            insert.setInt(2, amount);
            insert.executeUpdate();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The entries and prepared XA branches that began before this time, and are still open. */
    List<String> openFrom(Instant time) {
        return database.withHandle(db -> db.select(
                        "SELECT entry FROM ledger GROUP BY entry HAVING sum(amount) <> 0 AND min(booked) < ?"
                                + " UNION ALL SELECT gid FROM pg_prepared_xacts WHERE prepared < ?",
                        time,
                        time)
                .mapTo(String.class)
                .list());
    }
}
