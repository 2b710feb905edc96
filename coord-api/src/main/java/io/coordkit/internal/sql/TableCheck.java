package io.coordkit.internal.sql;

import io.coordkit.ConfigurationException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Compares an existing table with the script that creates it. Additional columns are accepted, and so are columns that
 * can store more than the script's. Missing columns are accepted if they may be NULL, because an earlier version of
 * Coordkit may have created the table without them.
 */
final class TableCheck {
    private final Statements sql;
    private final Dialect dialect;
    private final QualifiedTable table;
    private final Map<String, String> columns;
    private final List<String> faults = new ArrayList<>();
    private final List<String> changes = new ArrayList<>();

    private TableCheck(Statements sql, QualifiedTable table) throws SQLException {
        this.sql = sql;
        this.dialect = sql.dialect();
        this.table = table;
        this.columns = dialect.columns(sql, table);
    }

    /**
     * @throws ConfigurationException if the table is missing, if the account may not write to it, or if a difference
     *     can cause wrong results. The message says what to do
     */
    static void require(Statements sql, QualifiedTable table, CreateScript script) throws SQLException {
        TableCheck check = new TableCheck(sql, table);
        if (check.columns.isEmpty()) {
            throw new ConfigurationException(
                    "Table " + table.shown() + " does not exist, or the account may not read it. Apply the script "
                            + script.path() + " from the jar");
        }
        check.compareWith(script.parse());
        String column = check.columns.keySet().iterator().next();
        check.requireRight("INSERT INTO " + table + " (" + column + ") SELECT " + column + " FROM " + table);
        check.requireRight("UPDATE " + table + " SET " + column + " = " + column);
    }

    private void compareWith(TableScript script) throws SQLException {
        script.columns().forEach(this::column);
        keys(script.keys());
        dialect.unsafeStorage(sql, table).ifPresent(storage -> fault(storage.fault(), storage.change()));
        if (!faults.isEmpty()) {
            throw new ConfigurationException("Table " + table.shown() + " differs from Coordkit's script and could"
                    + " cause wrong results: " + String.join("; ", faults)
                    + ". Stop all processes that use it, then run: " + dialect.alterTable(table.shown(), changes));
        }
    }

    private void column(String name, String definition) {
        ColumnType wanted = ColumnType.parse(definition);
        String actual = columns.get(name);
        if (actual == null) {
            if (!wanted.nullable()) {
                fault("column " + name + " is missing", "ADD COLUMN " + name + " " + definition);
            }
        } else if (!ColumnType.parse(actual).serves(wanted)) {
            fault("column " + name + " is " + actual, dialect.alterColumn(name, definition));
        }
    }

    private void keys(List<Set<String>> wanted) throws SQLException {
        Map<String, Set<String>> actual = new LinkedHashMap<>();
        for (Dialect.KeyColumn each : dialect.uniqueKeys(sql, table)) {
            actual.computeIfAbsent(each.key(), any -> new TreeSet<>())
                    .add(each.column().toLowerCase(Locale.ROOT));
        }
        List<Set<String>> missing =
                wanted.stream().filter(key -> !actual.containsValue(key)).toList();
        if (missing.isEmpty() || dialect.isView(sql, table)) {
            return;
        }
        for (Set<String> key : missing) {
            String names = "(" + String.join(", ", key) + ")";
            boolean primary = key.equals(wanted.get(0));
            if (primary) {
                actual.keySet().stream()
                        .filter(name -> name.startsWith("PRIMARY"))
                        .findFirst()
                        .ifPresent(name -> changes.add(dialect.dropPrimaryKey(name)));
            }
            fault("no unique key has the columns " + names, (primary ? "ADD PRIMARY KEY " : "ADD UNIQUE ") + names);
        }
    }

    private void fault(String fault, String change) {
        faults.add(fault);
        changes.add(change);
    }

    /** Runs the statement with a condition that no row meets, so it changes nothing. */
    private void requireRight(String statement) {
        try {
            sql.execute(statement + " WHERE 1 = 0");
        } catch (SQLException e) {
            SqlFailureKind failure = SqlFailureKind.of(e);
            // Two-phase commit may only read a database. Unlike a read-only server, such a schema is no old primary.
            boolean isArchive =
                    MySqlErrors.isOfReadOnlySchema(e) && table.name().startsWith("coordkit_xa_");
            if (failure.isForbidden() && !isArchive) {
                throw new ConfigurationException(
                        "Table " + table.shown() + " cannot be written to: " + e.getMessage() + ". "
                                + failure.remedy().orElseThrow(),
                        e);
            }
        }
    }
}
