package io.coordkit.internal.sql;

import io.coordkit.ConfigurationException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A table as a process has found it. A feature asks here for what later {@link PartScripts} add, and is rejected with
 * the script's name if that is missing. Immutable.
 */
public final class TableState {
    private static final Logger log = LoggerFactory.getLogger(TableState.class);

    private final Set<String> columns;
    private final TableChanges missing;

    /** Why the table is unusable or incomplete, as the beginning of a remedy. Empty if no change was tried. */
    private final String reason;

    private TableState(Set<String> columns, TableChanges missing, String reason) {
        this.columns = columns;
        this.missing = missing;
        this.reason = reason;
    }

    /**
     * Reads the catalog, and changes nothing.
     *
     * @param owner a class in the component's package
     */
    public static TableState read(Statements sql, QualifiedTable table, Class<?> owner) throws SQLException {
        return read(sql, table, new PartScripts(sql.dialect(), owner).table(table.name()), "");
    }

    private static TableState read(Statements sql, QualifiedTable table, CreateScript script, String reason)
            throws SQLException {
        Set<String> columns = sql.dialect().columns(sql, table).keySet();
        return columns.isEmpty()
                ? unusable(sql, table, script, "It does not exist, or the account may not read it")
                : new TableState(columns, TableChanges.missing(sql, table, script, columns), reason);
    }

    /** Applies the missing changes as far as it may. */
    static TableState complete(Statements sql, QualifiedTable table, CreateScript script) throws SQLException {
        TableState before = read(sql, table, script, "");
        if (before.missing.isEmpty()) {
            return before;
        }
        String reason = before.missing
                .apply(sql)
                .map(why -> "It could not be added: " + why + ". ")
                .orElse("");
        // A change also fails if another process has just made it.
        TableState after = read(sql, table, script, reason);
        for (Addition index : after.missing.indexes()) {
            log.warn("Statements may be slow. {}", after.lacks("index " + index.name()));
        }
        return after;
    }

    static TableState unusable(Statements sql, QualifiedTable table, CreateScript script, String why) {
        return new TableState(
                Set.of(),
                new TableChanges(sql.dialect(), table, List.of(), List.of()),
                "Table " + table.shown() + " of the script " + script.path() + " cannot be used. " + why);
    }

    public QualifiedTable table() {
        return missing.table();
    }

    public boolean isUsable() {
        return !columns.isEmpty();
    }

    public boolean has(String column) {
        return columns.contains(column);
    }

    /**
     * Whether the table is newer than releases 1 to 4. Only {@code CREATE TABLE} has this column, and no change
     * adds it. It is in the tables of messages, sagas and external calls.
     */
    public boolean hasOriginMark() {
        return has("origin_mark");
    }

    /** Says why the table cannot be used, and names its script. Empty if it can be used. */
    public Optional<String> lack() {
        return isUsable() ? Optional.empty() : Optional.of(reason);
    }

    /** Says why the column of a later script is missing, and what to do. Empty if the table has it. */
    public Optional<String> lack(String column) {
        return has(column) || !isUsable() ? lack() : Optional.of(lacks("column " + column));
    }

    private String lacks(String what) {
        return "Table " + table().shown() + " lacks the " + what + ". " + reason + missing.remedy();
    }

    /** Says how to add all columns and indexes that an existing table lacks. Empty if it is complete. */
    public Optional<String> remedy() {
        return missing.isEmpty() ? Optional.empty() : Optional.of(missing.remedy());
    }

    /**
     * Throws a {@link ConfigurationException} unless the table can be used.
     *
     * @param feature the subject of a sentence, such as {@code Settling a branch}
     */
    public void require(String feature) {
        refuse(feature, lack());
    }

    /** As {@link #require(String)}, and the table must have this column. */
    public void require(String feature, String column) {
        refuse(feature, lack(column));
    }

    private static void refuse(String feature, Optional<String> lack) {
        if (lack.isPresent()) {
            throw new ConfigurationException(feature + " needs a change of the tables. " + lack.get());
        }
    }
}
