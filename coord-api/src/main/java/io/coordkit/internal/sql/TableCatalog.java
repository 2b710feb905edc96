package io.coordkit.internal.sql;

import io.coordkit.ConfigurationException;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;

/**
 * Finds, creates and checks the tables of one client. The schemas in which it looks are fixed at the client's start. So
 * a connection with another schema never leads to other tables.
 *
 * <p>An administrator may apply the tables' scripts beforehand; see {@link PartScripts}. The account then only needs
 * the rights to read and write. Thread-safe.
 */
public final class TableCatalog {
    private final Dialect dialect;
    private final List<String> schemas;
    private final boolean isChosen;
    private final IfMissing ifMissing;
    private final Set<String> found = new ConcurrentSkipListSet<>();

    private enum IfMissing {
        CREATE,
        REFUSE,
        ACCEPT
    }

    private TableCatalog(Dialect dialect, List<String> schemas, boolean isChosen, IfMissing ifMissing) {
        this.ifMissing = ifMissing;
        this.dialect = dialect;
        this.schemas = schemas;
        this.isChosen = isChosen;
    }

    /**
     * Fixes where the tables are.
     *
     * @param schema the user's setting. If it is empty, tables are found as this connection would find their plain
     *     names, through its whole search path
     * @throws ConfigurationException if there is no such schema
     */
    public static TableCatalog of(Statements sql, Optional<String> schema) throws SQLException {
        return schema.isPresent()
                ? new TableCatalog(sql.dialect(), List.of(stored(sql, schema.get())), true, IfMissing.CREATE)
                : onPath(sql.dialect(), sql.dialect().searchPath(sql));
    }

    /** As {@link #of} without a setting, for a connection with this search path. */
    public static TableCatalog onPath(Dialect dialect, List<String> schemas) {
        if (schemas.isEmpty()) {
            throw new ConfigurationException(
                    "The connection has no schema for Coordkit's tables. " + dialect.noSchemaRemedy());
        }
        return new TableCatalog(dialect, schemas, false, IfMissing.CREATE);
    }

    /** Returns the name as the database stores it: as it is written, or else as SQL reads it without quotes. */
    private static String stored(Statements sql, String schema) throws SQLException {
        DatabaseMetaData database = sql.connection().getMetaData();
        String unquoted = database.storesUpperCaseIdentifiers()
                ? schema.toUpperCase(Locale.ROOT)
                : database.storesLowerCaseIdentifiers() ? schema.toLowerCase(Locale.ROOT) : schema;
        List<String> all = sql.list(row -> row.getString(1), "SELECT SCHEMA_NAME FROM INFORMATION_SCHEMA.SCHEMATA");
        return Stream.of(schema, unquoted)
                .filter(all::contains)
                .findFirst()
                .orElseThrow(() -> new ConfigurationException("Schema '" + schema + "' does not exist, or the account"
                        + " may not use it. Create the schema and grant the account its use, or correct the setting"
                        + " schema"));
    }

    /** Returns these tables without those in later schemas of the search path, except in the schema of this table. */
    public TableCatalog firstOrBeside(QualifiedTable table) {
        return new TableCatalog(
                dialect, Stream.of(schemas.get(0), table.schema()).distinct().toList(), isChosen, ifMissing);
    }

    /** Returns the tables in the schema of this table. */
    public TableCatalog beside(QualifiedTable table) {
        return new TableCatalog(dialect, List.of(table.schema()), isChosen, ifMissing);
    }

    /**
     * Returns these tables for an operator's tool. {@link #ensure}, {@link #check} and {@link #create} then only require
     * that a table exists, so the account needs no right to write.
     *
     * @param mayBeMissing whether they do not even require that
     */
    public TableCatalog inspected(boolean mayBeMissing) {
        return new TableCatalog(dialect, schemas, isChosen, mayBeMissing ? IfMissing.ACCEPT : IfMissing.REFUSE);
    }

    /** Whether these tables come from {@link #inspected}. */
    public boolean isInspected() {
        return ifMissing != IfMissing.CREATE;
    }

    /** Whether the table is missing although it was asked for. Only {@link #inspected} tables accept that. */
    public boolean lacks(Statements sql, QualifiedTable table) throws SQLException {
        return ifMissing == IfMissing.ACCEPT && !exists(sql, table);
    }

    /** Returns the table of that name, or the place where it would be created. */
    public QualifiedTable find(Statements sql, String name) throws SQLException {
        QualifiedTable table = in(schemas.get(0), name);
        if (schemas.size() > 1) {
            for (String schema : schemas) {
                if (exists(sql, in(schema, name))) {
                    table = in(schema, name);
                    break;
                }
            }
        }
        found.add(table.schema() + "." + name);
        return table;
    }

    /**
     * Returns the table of that name if it exists and has these columns. Unlike {@link #find}, this does not add the
     * table to {@link #names}.
     */
    public Optional<QualifiedTable> existing(Statements sql, String name, List<String> columns) throws SQLException {
        for (String schema : schemas) {
            if (dialect.columns(sql, in(schema, name)).keySet().containsAll(columns)) {
                return Optional.of(in(schema, name));
            }
        }
        return Optional.empty();
    }

    private QualifiedTable in(String schema, String name) {
        String qualified = dialect.quote(schema) + "." + name;
        return new QualifiedTable(schema, name, qualified, isChosen ? qualified : name);
    }

    /** The qualified names of all tables that were asked for, for the log. */
    public String names() {
        return String.join(", ", found);
    }

    private boolean exists(Statements sql, QualifiedTable table) throws SQLException {
        return !dialect.columns(sql, table).isEmpty();
    }

    /**
     * Creates the table if it does not exist. Then checks that it matches its script, and that the account can write to
     * it. Then adds what later scripts add, as far as that is safe and allowed.
     *
     * @param name the table's name in lower case
     * @param owner a class in the package that contains the scripts
     * @throws ConfigurationException if the table does not match, or if the account may not create it or write to it.
     *     The message says what to do. An {@linkplain CreateScript#isOptional optional} table is returned as unusable
     *     instead
     */
    public TableState open(Statements sql, String name, Class<?> owner) throws SQLException {
        CreateScript script = new PartScripts(dialect, owner).table(name);
        QualifiedTable table = find(sql, name);
        try {
            if (!exists(sql, table)) {
                define(sql, table, script);
            }
            if (isInspected()) {
                return TableState.read(sql, table, owner);
            }
            requireMatch(sql, table, script);
        } catch (ConfigurationException e) {
            if (!script.isOptional()) {
                throw e;
            }
            return TableState.unusable(sql, table, script, String.valueOf(e.getMessage()));
        }
        return TableState.complete(sql, table, script);
    }

    /** As {@link #open}, for callers that need nothing from later scripts. */
    public QualifiedTable ensure(Statements sql, String name, Class<?> owner) throws SQLException {
        return open(sql, name, owner).table();
    }

    private void requireMatch(Statements sql, QualifiedTable table, CreateScript script) throws SQLException {
        try {
            TableCheck.require(sql, table, script);
        } catch (ConfigurationException difference) {
            if (!dialect.showsUnfinishedTables()) {
                throw difference;
            }
            awaitCreation(sql, table, script);
            TableCheck.require(sql, table, script);
        }
    }

    /** The same statements on this connection have to wait for another connection that is creating the table. */
    private void awaitCreation(Statements sql, QualifiedTable table, CreateScript script) {
        try {
            dialect.define(sql, script.firstStatements(table.qualified()));
        } catch (SQLException e) {
            // An account that may not create tables did not create this one a moment ago either.
        }
    }

    /** Checks the table as {@link #ensure} does, but a missing table is an error. */
    public QualifiedTable check(Statements sql, String name, Class<?> owner) throws SQLException {
        if (isInspected()) {
            return create(sql, name, owner);
        }
        QualifiedTable table = find(sql, name);
        TableCheck.require(sql, table, new PartScripts(dialect, owner).table(name));
        return table;
    }

    /**
     * Creates the table if it does not exist. An existing table is not checked, because other software may have defined
     * it.
     *
     * @throws ConfigurationException if the account may not create the table. The message contains the SQL
     */
    public QualifiedTable create(Statements sql, String name, Class<?> owner) throws SQLException {
        QualifiedTable table = find(sql, name);
        if (!exists(sql, table)) {
            define(sql, table, new PartScripts(dialect, owner).table(name));
        }
        return table;
    }

    /** Adds to a table of {@link #create} what later scripts add, as far as that is safe and allowed. */
    public TableState complete(Statements sql, QualifiedTable table, Class<?> owner) throws SQLException {
        return isInspected()
                ? TableState.read(sql, table, owner)
                : TableState.complete(sql, table, new PartScripts(dialect, owner).table(table.name()));
    }

    /** As {@link #create(Statements, String, Class)}, for a table whose definition follows its name in this text. */
    public QualifiedTable create(Statements sql, String name, String definition) throws SQLException {
        QualifiedTable table = find(sql, name);
        if (!exists(sql, table)) {
            String statement = "CREATE TABLE IF NOT EXISTS " + table + " " + definition;
            define(sql, table, List.of(statement), "run: " + statement);
        }
        return table;
    }

    private void define(Statements sql, QualifiedTable table, CreateScript script) throws SQLException {
        String text = String.join("; ", script.statements(table.shown())).replaceAll("--[^\n]*", "");
        String byHand = "apply the script " + script.path() + " from the jar, or run: " + text;
        define(sql, table, script.statements(table.qualified()), byHand);
    }

    private void define(Statements sql, QualifiedTable table, List<String> statements, String byHand)
            throws SQLException {
        if (ifMissing == IfMissing.ACCEPT) {
            return;
        }
        if (ifMissing == IfMissing.REFUSE) {
            throw new ConfigurationException("Table " + table.schema() + "." + table.name() + " does not exist, or the"
                    + " account may not read it. Either the application has never run on this database, or it uses"
                    + " another schema. Check the URL, the account and the setting schema");
        }
        try {
            dialect.define(sql, statements);
        } catch (SQLException e) {
            SqlFailureKind failure = SqlFailureKind.of(e);
            if (!failure.isForbidden()) {
                throw e;
            }
            throw new ConfigurationException(
                    "Table " + table.shown() + " does not exist and could not be created: " + e.getMessage() + ". "
                            + failure.remedy().orElseThrow() + ", or let another account "
                            + byHand.replaceAll("\\s+", " "),
                    e);
        }
    }

    /**
     * Returns the largest whole number that a column can store, or {@link Long#MAX_VALUE} if that is unknown. Without
     * strict SQL mode, a database stores this number in place of a larger one, without an error.
     */
    public static long largest(Statements sql, QualifiedTable table, String column) throws SQLException {
        return largest(sql.dialect().columns(sql, table), column);
    }

    /** As {@link #largest(Statements, QualifiedTable, String)}, given the definitions of the table's columns. */
    public static long largest(Map<String, String> columns, String column) {
        ColumnType type = ColumnType.parse(String.valueOf(columns.get(column)));
        return type.kind() == ColumnType.Kind.NUMBER ? type.capacity() : Long.MAX_VALUE;
    }

    /** Whether the server accepts a locking read of the table, which needs the right to write. Locks no row. */
    static boolean mayLock(Statements sql, QualifiedTable table) throws SQLException {
        try {
            sql.list(row -> true, "SELECT 1 FROM " + table + " WHERE 1 = 0 FOR UPDATE");
            return true;
        } catch (SQLException e) {
            if (SqlFailureKind.of(e).isForbidden()) {
                return false;
            }
            throw e;
        }
    }

    /** Throws a {@link ConfigurationException} if the database stores an empty text as NULL. */
    public static void requireEmptyTexts(Statements sql) throws SQLException {
        if (sql.one(row -> row.getInt(1), "SELECT CASE WHEN '' IS NULL THEN 1 ELSE 0 END") == 1) {
            throw new ConfigurationException("The database treats an empty text as NULL, but Coordkit stores empty"
                    + " texts. Remove MODE=Oracle from the URL of H2, or EMPTY_STRING_IS_NULL from MariaDB's sql_mode");
        }
    }
}
