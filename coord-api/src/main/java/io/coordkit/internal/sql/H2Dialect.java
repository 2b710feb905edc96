package io.coordkit.internal.sql;

import static io.coordkit.internal.sql.SqlSyntax.anyOf;
import static io.coordkit.internal.sql.SqlSyntax.between;

import io.coordkit.ConfigurationException;
import io.coordkit.sql.DatabaseKind;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.sql.Types;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** H2 2.x. Its own names are written in upper case, because {@code DATABASE_TO_UPPER=false} accepts nothing else. */
enum H2Dialect implements Dialect {
    INSTANCE;

    private static final String OF_TABLE = " WHERE TABLE_SCHEMA = ? AND TABLE_NAME IN (?, ?)";
    private static final int DEADLOCK = 40001;
    private static final SqlSyntax SYNTAX = new SqlSyntax(
            anyOf(between('\'', false), between('"', false), between('`', false), "\\$\\$.*?(?:\\$\\$|\\z)"),
            anyOf("(?:--|//)[^\\r\\n]*+"),
            true,
            SqlSyntax.NEVER,
            anyOf("\\p{javaJavaIdentifierStart}\\p{javaJavaIdentifierPart}*+"),
            SqlSyntax.NEVER);
    /** H2's manual has no such list. Its statements were tried one by one, and the tests try them again. */
    private static final Pattern ENDING = anyOf(
            "(ANALYZE|COMMENT|COMMIT|DEALLOCATE|DROP|GRANT|PREPARE|REVOKE|RUNSCRIPT|SCRIPT|SHUTDOWN|TRUNCATE)\\b",
            "ALTER (?!SEQUENCE\\b)",
            "CREATE (?!SEQUENCE\\b|.*[ )]TRANSACTIONAL\\b)",
            "ROLLBACK\\b(?! TO\\b)",
            "SET AUTOCOMMIT\\b(?! ?(=|TO)? ?(0|OFF|FALSE)$)",
            "SET SESSION CHARACTERISTICS\\b");

    private static final Pattern HARMLESS = anyOf("(ROLLBACK|SET SCHEMA)\\b");

    @Override
    public DatabaseKind kind() {
        return DatabaseKind.H2;
    }

    @Override
    public Set<String> products() {
        return Set.of("h2");
    }

    @Override
    public Optional<Duration> timeoutUnit(String jdbcUrl) {
        return Optional.empty();
    }

    @Override
    public Optional<String> xaDataSource(String jdbcUrl) {
        return jdbcUrl.startsWith("jdbc:h2:") ? Optional.of("org.h2.jdbcx.JdbcDataSource") : Optional.empty();
    }

    @Override
    public Optional<String> mayVanish(String jdbcUrl) {
        return WrappedUrls.plain(jdbcUrl).startsWith("jdbc:h2:mem:")
                ? Optional.of("This H2 database exists only in memory, and H2 deletes it when its last connection is"
                        + " closed. Ids would then repeat. Add ;DB_CLOSE_DELAY=-1 to the URL")
                : Optional.empty();
    }

    @Override
    public List<CommitRisk> checkDurability(Statements sql, String database) throws SQLException {
        String delay = sql.first(
                        row -> row.getString(1),
                        "SELECT SETTING_VALUE FROM INFORMATION_SCHEMA.SETTINGS WHERE SETTING_NAME = 'WRITE_DELAY'")
                .orElse("not reported");
        if (!delay.equals("0")) {
            throw new ConfigurationException("H2 database " + database + " would lose acknowledged commits when its"
                    + " process is killed: WRITE_DELAY is " + delay + "; add ;WRITE_DELAY=0 to the URL");
        }
        return List.of();
    }

    @Override
    public SizeLimit largestValue(Statements sql) {
        return new SizeLimit(Long.MAX_VALUE, "none");
    }

    @Override
    public ServerTraits traits(Statements sql) {
        return ServerTraits.ORDINARY;
    }

    @Override
    public Optional<LockWait> lockWait(Statements sql) {
        return Optional.empty();
    }

    /**
     * Returns true, because H2 can damage a row if one transaction rolls it back while another one waits for it. The
     * row and its indexes then no longer match, and every later update of the row fails. This was seen with H2 2.4.240
     * and 2.5.252, for databases in a file.
     */
    @Override
    public boolean damagesAwaitedRows() {
        return true;
    }

    @Override
    public boolean locksGapAfterWait() {
        return false;
    }

    @Override
    public boolean readsUncommitted(Connection connection) throws SQLException {
        return connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED;
    }

    @Override
    public String identity(Statements sql) throws SQLException {
        return sql.one(row -> row.getString(1), "SELECT COALESCE(DATABASE_PATH(), DATABASE())");
    }

    @Override
    public boolean acceptsWrites(Statements sql, QualifiedTable table) throws SQLException {
        return TableCatalog.mayLock(sql, table);
    }

    @Override
    public boolean isReadOnly(Statements sql) throws SQLException {
        return sql.one(row -> row.getBoolean(1), "SELECT READONLY()");
    }

    @Override
    public boolean prefersExecuteUpdate() {
        return false;
    }

    @Override
    public String serverVersion(Statements sql) throws SQLException {
        return sql.connection().getMetaData().getDatabaseProductVersion();
    }

    @Override
    public boolean mayCommitBetweenStatements(Connection connection) {
        return true;
    }

    @Override
    public void endAbandonedTransaction(Connection connection) throws SQLException {
        connection.rollback();
    }

    @Override
    public Optional<SqlFailureKind> classify(SQLException failure) {
        return switch (failure.getErrorCode()) {
            case 90131 -> Optional.of(SqlFailureKind.CONFLICT);
            // In rare cases, H2 2.4 reports a deadlock as a general error: a transaction is not in the expected state.
            case 50000 ->
                String.valueOf(failure.getMessage()).contains("/103]")
                        ? Optional.of(SqlFailureKind.CONFLICT)
                        : Optional.empty();
            case 50200 -> Optional.of(SqlFailureKind.LOCK_TIMEOUT);
            case 90067, 90098, 90121 -> Optional.of(SqlFailureKind.LOST_CONNECTION);
            case 90097 -> Optional.of(SqlFailureKind.READ_ONLY);
            case 90096 -> Optional.of(SqlFailureKind.NO_RIGHT);
            case 90146, 90149 -> Optional.of(SqlFailureKind.NO_DATABASE);
            // The URL is malformed, has an unknown or duplicate setting, or has a path that is relative or not a file.
            // Or its MODE lacks a type of column that the tables need.
            case 50004, 90011, 90046, 90066, 90113, 90138 -> Optional.of(SqlFailureKind.BAD_URL);
            default -> Optional.empty();
        };
    }

    @Override
    public Optional<String> exceededLimit(SQLException failure) {
        return Optional.empty();
    }

    @Override
    public SQLException asStandardConflict(String call, SQLException failure) {
        return failure;
    }

    @Override
    public boolean hasRolledBack(SQLException failure, Statements sql) {
        return failure.getErrorCode() == DEADLOCK;
    }

    @Override
    public void cancel(Connection connection, @Nullable Statement statement) throws SQLException {
        if (statement != null) {
            statement.cancel();
        }
    }

    @Override
    public Optional<LateCancel> cancelAfterLoss(Connection connection) {
        return Optional.empty();
    }

    @Override
    public String withLockWait(String write, long mostSeconds) {
        return write;
    }

    @Override
    public boolean mayCancelCommit() {
        return true;
    }

    @Override
    public boolean isConfirmed(Statements.Call<@Nullable SQLWarning> warnings) {
        return true;
    }

    /** H2 waits 2 s, unless the URL sets another time. */
    @Override
    public StatementSetting limitLockWait(Duration limit) {
        return StatementSetting.NONE;
    }

    /** An embedded database has no connections from other machines, which could block it. */
    @Override
    public StatementSetting limitSilence(Duration limit) {
        return StatementSetting.NONE;
    }

    /** An account has all its roles at once. */
    @Override
    public StatementSetting currentRole(Statements sql) {
        return StatementSetting.NONE;
    }

    @Override
    public String nowMillis() {
        return "CAST(EXTRACT(EPOCH FROM CURRENT_TIMESTAMP(3)) * 1000 AS BIGINT)";
    }

    /** CURRENT_TIMESTAMP stands still from its first use until the transaction ends. */
    @Override
    public String nowMillisAfterWork() {
        return "(SELECT CAST(FLOOR(EXTRACT(EPOCH FROM EXECUTING_STATEMENT_START) * 1000) AS BIGINT)"
                + " FROM INFORMATION_SCHEMA.SESSIONS WHERE SESSION_ID = SESSION_ID())";
    }

    /** H2 supports this only since 2.2.220. */
    @Override
    public String withoutMatches(String text) {
        return "REGEXP_REPLACE(" + text + ", ?, '')";
    }

    @Override
    public String unlessDuplicate() {
        return "";
    }

    @Override
    public String waitingForTable(String verb, Duration limit) {
        return verb;
    }

    @Override
    public String skipLocked() {
        return "";
    }

    @Override
    public String onceReplicated() {
        return "";
    }

    /** A transaction can continue after a duplicate key. */
    @Override
    public boolean insertOrCount(Statements sql, CountedRows rows, List<?> key, List<?> arguments) throws SQLException {
        try {
            return sql.update(rows.insert(), arguments) == 1;
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) != SqlFailureKind.DUPLICATE_KEY) {
                throw e;
            }
        }
        String one = String.join(" = ? AND ", rows.key()) + " = ?";
        sql.update(
                "UPDATE " + rows.table() + " SET " + rows.counter() + " = " + rows.increased() + " WHERE " + one, key);
        return false;
    }

    @Override
    public int openType() {
        return Types.VARCHAR;
    }

    @Override
    public boolean returnsUpdatedRows() {
        return false;
    }

    /** H2 locks no gaps, and checks the condition again for each row that it has locked. */
    @Override
    public int deleteSome(Statements sql, OldRows rows, int limit) throws SQLException {
        return sql.update(
                "DELETE FROM " + rows.table() + " WHERE " + rows.condition() + " FETCH FIRST " + limit + " ROWS ONLY",
                rows.arguments());
    }

    @Override
    public String deleteSomeWithoutKey(String table, String condition) {
        return "DELETE FROM " + table + " WHERE " + condition + " LIMIT :limit";
    }

    @Override
    public boolean hasDatabasesAsSchemas() {
        return false;
    }

    @Override
    public SqlSyntax syntax() {
        return SYNTAX;
    }

    @Override
    public SqlSyntax syntax(Statements sql) {
        return SYNTAX;
    }

    @Override
    public Pattern endingStatements() {
        return ENDING;
    }

    @Override
    public Pattern harmlessStatements() {
        return HARMLESS;
    }

    @Override
    public boolean endsTransactionsImplicitly() {
        return true;
    }

    /**
     * Compares the IDs of the transactions. A transaction has none until it has written something. A savepoint would
     * not help, because H2 reports no error for an unknown one.
     */
    @Override
    public Statements.Call<Boolean> watchTransaction(Statements sql, String name) throws SQLException {
        Statements.Call<Optional<String>> id =
                () -> sql.one(row -> Optional.ofNullable(row.getString(1)), "SELECT TRANSACTION_ID()");
        Optional<String> watched = id.run();
        return () -> watched.isEmpty() || watched.equals(id.run());
    }

    @Override
    public void requireCommittable(Statements sql) {}

    @Override
    public boolean mayRollBackSilently(Connection connection) {
        return false;
    }

    @Override
    public boolean isRefusedCommit(SQLException failure) {
        return false;
    }

    @Override
    public Optional<UpdateAndCommit> updateAndCommit() {
        return Optional.empty();
    }

    @Override
    public Optional<String> identityExpression() {
        return Optional.empty();
    }

    @Override
    public Optional<String> primaryExpression() {
        return Optional.empty();
    }

    @Override
    public Optional<String> namedLockQuery() {
        return Optional.empty();
    }

    @Override
    public String quote(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    @Override
    public List<String> searchPath(Statements sql) throws SQLException {
        return sql.list(row -> row.getString(1), "SELECT CURRENT_SCHEMA");
    }

    @Override
    public String noSchemaRemedy() {
        return "Create the schema, and name it in the setting schema, or in the URL";
    }

    /** A query of the information schema would take many times as long, because it lists the columns of all tables. */
    @Override
    public Map<String, String> columns(Statements sql, QualifiedTable table) throws SQLException {
        List<Map.Entry<String, String>> columns = new ArrayList<>();
        for (String name : spellings(table)) {
            // The name is a pattern, in which "_" stands for any character.
            try (ResultSet rows = sql.connection().getMetaData().getColumns(null, null, name, null)) {
                while (rows.next()) {
                    if (rows.getString("TABLE_SCHEM").equals(table.schema())
                            && rows.getString("TABLE_NAME").equals(name)) {
                        columns.add(Map.entry(rows.getString("COLUMN_NAME"), definition(rows)));
                    }
                }
            }
        }
        return ColumnType.byName(columns);
    }

    private static String definition(ResultSet column) throws SQLException {
        String type = column.getString("TYPE_NAME");
        String size = switch (type) {
            case "CHARACTER", "CHARACTER VARYING", "VARCHAR_IGNORECASE", "BINARY", "BINARY VARYING" ->
                "(" + column.getLong("COLUMN_SIZE") + ")";
            case "NUMERIC", "DECIMAL" ->
                "(" + column.getLong("COLUMN_SIZE") + ", " + column.getLong("DECIMAL_DIGITS") + ")";
            default -> "";
        };
        return type + size + ("NO".equals(column.getString("IS_NULLABLE")) ? " NOT NULL" : "");
    }

    @Override
    public List<KeyColumn> uniqueKeys(Statements sql, QualifiedTable table) throws SQLException {
        return sql.list(
                row -> new KeyColumn(row.getString(1), row.getString(2)),
                "SELECT INDEX_NAME, COLUMN_NAME FROM INFORMATION_SCHEMA.INDEX_COLUMNS" + OF_TABLE + " AND IS_UNIQUE",
                table.schema(),
                spellings(table));
    }

    @Override
    public List<String> indexes(Statements sql, QualifiedTable table) throws SQLException {
        return sql.list(
                row -> row.getString(1),
                "SELECT INDEX_NAME FROM INFORMATION_SCHEMA.INDEXES" + OF_TABLE,
                table.schema(),
                spellings(table));
    }

    @Override
    public boolean isView(Statements sql, QualifiedTable table) throws SQLException {
        String query = "SELECT 1 FROM INFORMATION_SCHEMA.VIEWS" + OF_TABLE;
        return sql.first(row -> true, query, table.schema(), spellings(table)).isPresent();
    }

    /** H2's LOWER is no help: it depends on the JVM's locale, and in Turkish it changes the letter I in another way. */
    private static List<String> spellings(QualifiedTable table) {
        return List.of(table.name(), table.name().toUpperCase(Locale.ROOT));
    }

    @Override
    public Optional<UnsafeStorage> unsafeStorage(Statements sql, QualifiedTable table) {
        return Optional.empty();
    }

    @Override
    public void define(Statements sql, List<String> statements) throws SQLException {
        for (String statement : statements) {
            sql.execute(statement);
        }
    }

    @Override
    public boolean showsUnfinishedTables() {
        return true;
    }

    @Override
    public String numberedRows(String column, long first) {
        return "(" + column + " BIGINT NOT NULL GENERATED BY DEFAULT AS IDENTITY (START WITH " + first
                + ") PRIMARY KEY)";
    }

    @Override
    public Optional<Long> insertNumbered(Statements sql, QualifiedTable table, String column) throws SQLException {
        return sql.updateReturning(column, "INSERT INTO " + table + " (" + column + ") VALUES (DEFAULT)");
    }

    /** No lock stops H2 from numbering a row. So a restart could move the counter back, and is avoided if possible. */
    @Override
    public void skipNumbers(Statements sql, QualifiedTable table, String column, long last) throws SQLException {
        long next = sql.one(
                row -> row.getLong(1),
                "SELECT MAX(IDENTITY_BASE) FROM INFORMATION_SCHEMA.COLUMNS" + OF_TABLE,
                table.schema(),
                spellings(table));
        if (next <= last) {
            sql.execute(
                    "ALTER TABLE " + table + " ALTER COLUMN " + column + " RESTART WITH (SELECT GREATEST(COALESCE(MAX("
                            + column + "), 0), " + last + ") + 1 FROM " + table + ")");
        }
    }

    /** All connections share the cache of an identity column. */
    @Override
    public Optional<ColumnSequence> sequence(Statements sql, QualifiedTable table, String column) throws SQLException {
        if (!columns(sql, table).containsKey(column)) {
            return Optional.empty();
        }
        String highest = "SELECT COALESCE(MAX(" + column + "), 0)";
        long newest = sql.one(row -> row.getLong(1), highest + " FROM " + table);
        String alter = "ALTER TABLE " + table + " ALTER COLUMN " + column;
        return sql.first(
                row -> {
                    List<ColumnSequence.Flaw> flaws = new ArrayList<>();
                    if (row.getLong(2) < 0) {
                        flaws.add(new ColumnSequence.Flaw(
                                ColumnSequence.DESCENDS, alter + " SET INCREMENT BY 1 SET NO MAXVALUE"));
                    }
                    if (row.getBoolean(3)) {
                        flaws.add(new ColumnSequence.Flaw(
                                ColumnSequence.CYCLES, alter + " SET NO CYCLE SET NO MAXVALUE"));
                    }
                    return new ColumnSequence(
                            table,
                            flaws,
                            row.getLong(1) > newest ? ColumnSequence.Position.AHEAD : ColumnSequence.Position.BEHIND,
                            alter + " RESTART WITH (" + highest + " + 1 FROM " + table + ")");
                },
                "SELECT IDENTITY_BASE, IDENTITY_INCREMENT, IDENTITY_CYCLE = 'YES' AND IDENTITY_MAXIMUM < "
                        + Long.MAX_VALUE + " FROM INFORMATION_SCHEMA.COLUMNS" + OF_TABLE
                        + " AND COLUMN_NAME IN (?, ?) AND IDENTITY_BASE IS NOT NULL",
                table.schema(),
                spellings(table),
                List.of(column, column.toUpperCase(Locale.ROOT)));
    }

    @Override
    public String alterTable(String table, List<String> changes) {
        return changes.stream()
                .map(change -> "ALTER TABLE " + table + " " + change)
                .collect(Collectors.joining("; "));
    }

    @Override
    public String alterColumn(String column, String definition) {
        return "ALTER COLUMN " + column + " " + definition;
    }

    @Override
    public String addColumns(List<String> columns) {
        return "ADD COLUMN (" + String.join(", ", columns) + ")";
    }

    @Override
    public String dropPrimaryKey(String key) {
        return "DROP PRIMARY KEY";
    }

    /** H2 copies the table, drops it, and renames the copy. After a crash in between, the table would be missing. */
    @Override
    public void alterInPlace(Statements sql, String alter) throws SQLException {
        throw new SQLFeatureNotSupportedException("H2 could lose the table if it crashed meanwhile. First stop all"
                + " processes that use the database, and back it up");
    }

    @Override
    public boolean startsSnapshotAtFirstRead() {
        return false;
    }

    @Override
    public String commitAndChain() {
        return "COMMIT";
    }
}
