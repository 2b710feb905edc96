package io.coordkit.jdbc.internal.claims;

import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The statements of one service on a table of {@link ServiceClaims}. They run with auto-commit, and can be retried. The
 * table has three kinds of rows:
 *
 * <ul>
 *   <li>The claim on a name. It never expires, and has a constant {@code owner}, so the primary key decides a race.
 *   <li>The claim of a process of release 8 or earlier, which has a random {@code owner} and a lease. Such a process
 *       respects the first kind.
 *   <li>A receiver of a service's inbox, in the column {@code service}. The {@code name} stands for the service, and
 *       contains a space, as no destination does.
 * </ul>
 */
record ClaimTable(QualifiedTable table, String service) {
    private static final String LASTING = "service";

    /** A destination or saga, and the service that runs it. */
    record Claim(String name, String service) {}

    /** Claims the names, or returns the claim of another service. A lost race fails with a duplicate key. */
    Optional<Claim> claim(Statements sql, Set<String> names) throws SQLException {
        Optional<Claim> rival = rival(sql, names);
        if (rival.isPresent()) {
            return rival;
        }
        Set<String> added = addMissing(sql, names);
        rival = rival(sql, names);
        if (rival.isPresent() && !added.isEmpty()) {
            sql.update("DELETE FROM " + table + lasting(added) + " AND service = ?", LASTING, added, service);
        }
        return rival;
    }

    /** Claims the names, whichever service has them. Returns the number of claims that have changed hands. */
    int takeOver(Statements sql, Set<String> names) throws SQLException {
        addMissing(sql, names);
        String update = "UPDATE " + table + " SET service = ?" + lasting(names) + " AND service <> ?";
        return sql.update(update, service, LASTING, names, service);
    }

    private Optional<Claim> rival(Statements sql, Set<String> names) throws SQLException {
        return sql.first(
                row -> new Claim(row.getString(1), row.getString(2)),
                "SELECT name, service FROM " + table + " WHERE name IN (" + Statements.marks(names)
                        + ") AND service <> ? AND until_ms > " + sql.dialect().nowMillis(),
                names,
                service);
    }

    private Set<String> addMissing(Statements sql, Set<String> names) throws SQLException {
        Set<String> missing = new TreeSet<>(names);
        sql.list(row -> row.getString(1), "SELECT name FROM " + table + lasting(names), LASTING, names)
                .forEach(missing::remove);
        if (!missing.isEmpty()) {
            insert(
                    sql,
                    missing.stream()
                            .map(name -> List.of(LASTING, name, service))
                            .toList());
        }
        return missing;
    }

    List<String> receivers(Statements sql) throws SQLException {
        return sql.list(row -> row.getString(1), "SELECT service FROM " + table + " WHERE name = ?", inbox());
    }

    void addReceiver(Statements sql, String receiver) throws SQLException {
        insert(sql, List.of(List.of(digest(receiver), inbox(), receiver)));
    }

    private String inbox() {
        return "inbox " + digest(service);
    }

    /** Names can be too long for the columns. */
    private static String digest(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
    }

    private void insert(Statements sql, List<List<String>> rows) throws SQLException {
        sql.update(
                "INSERT INTO " + table + " (owner, name, service, until_ms) VALUES "
                        + String.join(", ", Collections.nCopies(rows.size(), "(?, ?, ?, " + Long.MAX_VALUE + ")")),
                rows.stream().flatMap(List::stream).toList());
    }

    private static String lasting(Set<String> names) {
        return " WHERE owner = ? AND name IN (" + Statements.marks(names) + ")";
    }
}
