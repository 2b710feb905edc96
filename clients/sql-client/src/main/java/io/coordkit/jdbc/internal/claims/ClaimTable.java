package io.coordkit.jdbc.internal.claims;

import io.coordkit.internal.sql.OldRows;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The statements of one process on a table of {@link ServiceClaims}. They run with auto-commit, and can be retried.
 *
 * @param owner the random ID of the process
 */
record ClaimTable(QualifiedTable table, String service, String owner, Duration lease) {
    /** A destination or saga, and the service that runs it. */
    record Claim(String name, String service) {}

    /** Returns a valid claim of another service on one of these names. */
    Optional<Claim> rival(Statements sql, Set<String> names) throws SQLException {
        return sql.first(
                row -> new Claim(row.getString(1), row.getString(2)),
                "SELECT name, service FROM " + table + " WHERE name IN (" + Statements.marks(names)
                        + ") AND service <> ? AND until_ms > " + sql.dialect().nowMillis(),
                names,
                service);
    }

    /** Writes before it reads the {@link #rival}. So of two simultaneous processes, at least one sees the other. */
    Optional<Claim> add(Statements sql, Set<String> names) throws SQLException {
        new OldRows(
                        table,
                        List.of("owner", "name"),
                        "until_ms < " + sql.dialect().nowMillis(),
                        List.of())
                .deleteAll(sql);
        remove(sql, names);
        for (String name : names) {
            sql.update(
                    "INSERT INTO " + table + " (owner, name, service, until_ms) VALUES (?, ?, ?, " + until(sql) + ")",
                    owner,
                    name,
                    service);
        }
        return rival(sql, names);
    }

    /** Returns false if one of the claims is missing or has expired. */
    boolean renew(Statements sql, Set<String> names) throws SQLException {
        String update = "UPDATE " + table + " SET until_ms = " + until(sql) + own(names) + " AND until_ms > "
                + sql.dialect().nowMillis();
        return sql.update(update, owner, names) == names.size();
    }

    int remove(Statements sql, Set<String> names) throws SQLException {
        return sql.update("DELETE FROM " + table + own(names), owner, names);
    }

    private static String own(Set<String> names) {
        return " WHERE owner = ? AND name IN (" + Statements.marks(names) + ")";
    }

    private String until(Statements sql) {
        return sql.dialect().nowMillis() + " + " + lease.toMillis();
    }
}
