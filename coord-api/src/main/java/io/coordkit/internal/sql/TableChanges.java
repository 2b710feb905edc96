package io.coordkit.internal.sql;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The columns and indexes of later scripts that a table lacks. The database's catalog decides this. No history is kept,
 * because a start, a migration tool or an administrator may have made a change.
 */
record TableChanges(Dialect dialect, QualifiedTable table, List<Addition> columns, List<Addition> indexes) {
    private static final int ATTEMPTS = 3;

    static TableChanges missing(Statements sql, QualifiedTable table, CreateScript script, Set<String> existing)
            throws SQLException {
        List<Addition> columns = new ArrayList<>();
        List<Addition> indexes = new ArrayList<>();
        for (Addition change : script.changes()) {
            if (change.kind() == Addition.Kind.COLUMN) {
                if (!existing.contains(change.name())) {
                    columns.add(change);
                }
            } else if (sql.dialect().indexes(sql, table).stream().noneMatch(change.name()::equalsIgnoreCase)) {
                indexes.add(change);
            }
        }
        return new TableChanges(sql.dialect(), table, columns, indexes);
    }

    boolean isEmpty() {
        return columns.isEmpty() && indexes.isEmpty();
    }

    /** Makes the changes that are safe while other processes use the table. Returns why it has left out the others. */
    Optional<String> apply(Statements sql) {
        try {
            if (!columns.isEmpty()) {
                alter(sql, addColumns(table.qualified()));
            }
            for (Addition index : indexes) {
                if (sql.first(row -> true, "SELECT 1 FROM " + table + " LIMIT 1")
                        .isPresent()) {
                    return Optional.of("the table has rows, and a new index could block its writers for long");
                }
                alter(sql, CreateScript.renamed(index, table.qualified()));
            }
            return Optional.empty();
        } catch (SQLException e) {
            return Optional.of(SqlFailureKind.reason(e));
        }
    }

    /** While transactions use the table, each attempt waits for 1 s. Other statements on the table may wait too. */
    private void alter(Statements sql, String statement) throws SQLException {
        for (int attempt = 1; ; attempt++) {
            try {
                dialect.alterInPlace(sql, statement);
                return;
            } catch (SQLException e) {
                if (attempt == ATTEMPTS
                        || !SqlFailureKind.of(e).isContention()
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }

    private String addColumns(String name) {
        return dialect.alterTable(
                name,
                List.of(dialect.addColumns(
                        columns.stream().map(Addition::declaration).toList())));
    }

    /** Tells an administrator how to make the changes. The text ends with the statements. */
    String remedy() {
        List<String> statements = new ArrayList<>();
        if (!columns.isEmpty()) {
            statements.add(addColumns(table.shown()));
        }
        indexes.forEach(index -> statements.add(CreateScript.renamed(index, table.shown())));
        String scripts = Stream.concat(columns.stream(), indexes.stream())
                .map(Addition::script)
                .distinct()
                .sorted()
                .collect(Collectors.joining(" and "));
        return "Apply the script " + scripts + " from the jar, or run this SQL. Then restart the application: "
                + String.join("; ", statements);
    }
}
