package io.coordkit.console.internal.web;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Multiplies an item that has really got stuck, which is much quicker than letting each one fail. The copies are {@code
 * copy-1} and so on, and each is one second older than the one before.
 */
record Copies(String database, int count) {
    private static final String ID = "CONCAT('copy-', n)";
    private static final String DIGITS =
            "(SELECT 0 AS d UNION ALL SELECT 1 UNION ALL SELECT 2 UNION ALL SELECT 3 UNION ALL"
                    + " SELECT 4 UNION ALL SELECT 5 UNION ALL SELECT 6 UNION ALL SELECT 7 UNION ALL SELECT 8 UNION ALL SELECT 9)";

    String oldest() {
        return "copy-" + count;
    }

    /** Each copy has an error of its own. */
    void ofTransaction(String gid) throws SQLException {
        copy("coordkit_txn_log", "gid", gid, "decided_ms", Map.of("note", "REPLACE(note, gid, " + ID + ")"));
    }

    void ofSaga(String id) throws SQLException {
        copy(
                "coordkit_saga",
                "id",
                id,
                "attention_ms",
                Map.of("run_id", "CONCAT(1000000000000000, 1000000000000000 + n)"));
    }

    /** The copies have the same key, and come before the original. Returns the ID of the oldest one. */
    String ofMessage(String id) throws SQLException {
        try (Connection connection = DriverManager.getConnection(database);
                Statement sql = connection.createStatement()) {
            sql.executeUpdate("UPDATE coordkit_outbox SET seq = 1000000 WHERE id = '" + id + "'");
        }
        String start = "00000000-0000-7000-8000-";
        Map<String, String> changes = Map.of("seq", "seq - n", "id", "CONCAT('" + start + "', 100000000000 + n)");
        copy("coordkit_outbox", "id", id, "created_ms", changes);
        return start + (100_000_000_000L + count);
    }

    /** The copies are an hour beyond their deadline. */
    void ofBranch(String table, String gid) throws SQLException {
        copy(table, "gid", gid, "updated_ms", Map.of("deadline_ms", "deadline_ms - 7200000 - n * 1000"));
    }

    private void copy(String table, String key, String original, String time, Map<String, String> changes)
            throws SQLException {
        try (Connection connection = DriverManager.getConnection(database);
                Statement sql = connection.createStatement()) {
            List<String> columns = new ArrayList<>();
            try (ResultSet none = sql.executeQuery("SELECT * FROM " + table + " WHERE 1 = 0")) {
                for (int i = 1; i <= none.getMetaData().getColumnCount(); i++) {
                    columns.add(none.getMetaData().getColumnName(i).toLowerCase(Locale.ROOT));
                }
            }
            Map<String, String> usual = Map.of(key, ID, time, time + " - n * 1000");
            List<String> values = columns.stream()
                    .map(name -> changes.getOrDefault(name, usual.getOrDefault(name, name)))
                    .toList();
            for (int first = 1; first <= count; first += 1_000) {
                sql.executeUpdate("INSERT INTO " + table + " (" + String.join(", ", columns) + ") SELECT "
                        + String.join(", ", values) + " FROM " + table + ", (SELECT " + first
                        + " + a.d + 10 * b.d + 100 * c.d AS n FROM " + DIGITS + " a, " + DIGITS + " b, " + DIGITS
                        + " c) numbers WHERE " + key + " = '" + original + "' AND n <= " + count);
            }
        }
    }
}
