package io.coordkit.internal.sql;

import static io.coordkit.internal.sql.SqlSyntax.anyOf;
import static io.coordkit.internal.sql.SqlSyntax.between;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.CommitRisk.Reach;
import io.coordkit.sql.DatabaseKind;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.sql.Types;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** PostgreSQL 13 or later. Source: "Write Ahead Log" and "PostgreSQL Error Codes" in its manual. */
enum PostgreSqlDialect implements Dialect {
    INSTANCE;

    private static final Pattern DEFAULT = Pattern.compile(" DEFAULT (\\S+)");
    private static final String NOT_NULL = " NOT NULL";
    private static final SqlSyntax SYNTAX = syntaxWith(false);
    private static final Pattern ENDING =
            anyOf("(COMMIT|END|ABORT|PREPARE TRANSACTION)\\b", "ROLLBACK\\b(?! ((WORK|TRANSACTION) )?TO\\b)");
    private static final Pattern ALL = anyOf("");
    /** The SQL states of failures of the connection, the server or the driver. A commit may stand after them. */
    private static final Pattern UNKNOWN_RESULT = Pattern.compile("(08|53|57|58|99|XX)...|40003|25P04");

    /** Appears in the server's log, as a text that is no integer. */
    private static final String NO_ROW =
            "Coordkit skips this commit, because its row has changed or its deadline has passed";

    private static final String INVALID_TEXT = "22P02";

    /** The time of the server's start has microseconds, and every account may read it. */
    private static final String IDENTITY =
            "current_database() || ' ' || EXTRACT(EPOCH FROM pg_postmaster_start_time())";

    @Override
    public DatabaseKind kind() {
        return DatabaseKind.POSTGRESQL;
    }

    @Override
    public Set<String> products() {
        return Set.of("postgresql");
    }

    /** The wrapper of AWS takes milliseconds, and converts them for the driver. */
    @Override
    public Optional<Duration> timeoutUnit(String jdbcUrl) {
        return WrappedUrls.plain(jdbcUrl).startsWith("jdbc:postgresql:")
                ? Optional.of(WrappedUrls.hasAwsWrapper(jdbcUrl) ? Duration.ofMillis(1) : Duration.ofSeconds(1))
                : Optional.empty();
    }

    @Override
    public Optional<String> xaDataSource(String jdbcUrl) {
        return jdbcUrl.startsWith("jdbc:postgresql:")
                ? Optional.of("org.postgresql.xa.PGXADataSource")
                : Optional.empty();
    }

    @Override
    public Optional<String> mayVanish(String jdbcUrl) {
        return Optional.empty();
    }

    /** Reads the settings in the session itself, because the account and the URL can override those of the server. */
    @Override
    public List<CommitRisk> checkDurability(Statements sql, String database) throws SQLException {
        record Risks(boolean crash, boolean machine, boolean failover, boolean silence) {}
        Risks risks = sql.one(
                row -> new Risks(row.getBoolean(1), row.getBoolean(2), row.getBoolean(3), row.getBoolean(4)),
                "SELECT current_setting('synchronous_commit') = 'off', current_setting('fsync') = 'off'"
                        + " OR current_setting('full_page_writes') = 'off', EXISTS (SELECT 1 FROM pg_stat_replication)"
                        + " AND (current_setting('synchronous_standby_names') = ''"
                        + " OR current_setting('synchronous_commit') = 'local'),"
                        + " current_setting('synchronous_standby_names') <> ''"
                        + " AND current_setting('client_min_messages') = 'error'");
        if (risks.crash()) {
            throw new ConfigurationException("PostgreSQL database " + database + " would lose acknowledged commits"
                    + " when its server crashes: synchronous_commit is off. Switch it on for this account: ALTER"
                    + " ROLE ... SET synchronous_commit = on");
        }
        List<CommitRisk> found = new ArrayList<>();
        if (risks.machine()) {
            found.add(new CommitRisk(
                    Reach.TWO_PHASE,
                    "Database " + database
                            + " may lose acknowledged commits when its machine fails, and with them locks,"
                            + " transaction decisions or ids. Run ALTER SYSTEM SET fsync = on; ALTER SYSTEM SET"
                            + " full_page_writes = on; SELECT pg_reload_conf()"));
        }
        if (risks.failover()) {
            found.add(new CommitRisk(
                    Reach.NONE,
                    "Database " + database
                            + " does not wait for its standby servers. A failover may lose acknowledged commits,"
                            + " and with them locks, transaction decisions or ids. Set synchronous_standby_names"));
        }
        if (risks.silence()) {
            found.add(new CommitRisk(
                    Reach.NONE,
                    "Database " + database
                            + " sends no warnings, so a cancelled wait for a standby looks like a safe commit. A failover may"
                            + " lose that commit. Set client_min_messages to warning for this account"));
        }
        return found;
    }

    @Override
    public ServerTraits traits(Statements sql) {
        return ServerTraits.ORDINARY;
    }

    /** A row has up to 1 GiB. 1 MiB of that is left for its other columns. */
    @Override
    public SizeLimit largestValue(Statements sql) {
        return new SizeLimit((1L << 30) - (1L << 20), "a row in PostgreSQL");
    }

    @Override
    public Optional<LockWait> lockWait(Statements sql) throws SQLException {
        return sql.first(
                row -> new LockWait(row.getInt(1), "options=-c%20lock_timeout=3s"),
                "SELECT CAST(CEIL(EXTRACT(EPOCH FROM CAST(current_setting('lock_timeout') AS INTERVAL))) AS INT)");
    }

    @Override
    public boolean damagesAwaitedRows() {
        return false;
    }

    @Override
    public boolean locksGapAfterWait() {
        return false;
    }

    @Override
    public boolean readsUncommitted(Connection connection) {
        return false;
    }

    @Override
    public String identity(Statements sql) throws SQLException {
        return sql.one(row -> row.getString(1), "SELECT " + IDENTITY);
    }

    @Override
    public Optional<String> identityExpression() {
        return Optional.of(IDENTITY);
    }

    /** The timeline, with which the name of a WAL file begins. The control file has a new one only after a checkpoint. */
    @Override
    public Optional<String> primaryExpression() {
        return Optional.of("CASE WHEN NOT pg_is_in_recovery() THEN LEFT(pg_walfile_name(pg_current_wal_lsn()), 8) END");
    }

    @Override
    public Optional<String> namedLockQuery() {
        return Optional.empty();
    }

    @Override
    public boolean acceptsWrites(Statements sql, QualifiedTable table) throws SQLException {
        return TableCatalog.mayLock(sql, table);
    }

    @Override
    public boolean isReadOnly(Statements sql) throws SQLException {
        return sql.one(row -> row.getBoolean(1), "SELECT current_setting('transaction_read_only') = 'on'");
    }

    @Override
    public boolean prefersExecuteUpdate() {
        return false;
    }

    @Override
    public String serverVersion(Statements sql) throws SQLException {
        return sql.one(row -> String.valueOf(row.getString(1)), "SELECT version()");
    }

    /**
     * In simple mode, pgjdbc sends each statement as a query of its own. With {@code stringtype=unspecified}, it has the
     * server describe a statement. If the result has a column of unbounded size, the driver then sends a Sync before that
     * statement, which commits. A driver that cannot be asked counts as a default one.
     */
    @Override
    public boolean mayCommitBetweenStatements(Connection connection) {
        try {
            DriverTypes.Unwrapped driver = DriverTypes.unwrap(connection, "org.postgresql.core.BaseConnection")
                    .orElse(null);
            return driver != null
                    && (driver.call("getStringVarcharFlag").equals(false)
                            || driver.call("getPreferQueryMode").toString().equals("SIMPLE"));
        } catch (SQLException | ReflectiveOperationException | RuntimeException e) { // wrappers throw anything
            return false;
        }
    }

    /**
     * A rollback also undoes {@code SET}. HikariCP sets the schema of a new connection in a transaction that it leaves
     * open. So a transaction that has written nothing is committed, and the application keeps its schema.
     */
    @Override
    public void endAbandonedTransaction(Connection connection) throws SQLException {
        if (isInTransaction(connection) && hasWrittenNothing(connection)) {
            connection.commit();
        } else {
            connection.rollback();
        }
    }

    /** JDBC forbids this call during a transaction. It changes nothing, and takes no round trip. */
    private static boolean isInTransaction(Connection connection) {
        try {
            connection.setReadOnly(connection.isReadOnly());
            return false;
        } catch (SQLException e) {
            return true;
        }
    }

    /** A write to a foreign table takes no transaction ID, but a lock. */
    private boolean hasWrittenNothing(Connection connection) {
        try {
            return new Statements(connection, this)
                    .one(
                            row -> row.getBoolean(1),
                            "SELECT pg_current_xact_id_if_assigned() IS NULL AND NOT EXISTS (SELECT 1 FROM pg_locks WHERE"
                                    + " pid = pg_backend_pid() AND locktype = 'relation' AND mode <> 'AccessShareLock')");
        } catch (SQLException e) {
            return false; // a statement of the transaction has failed
        }
    }

    @Override
    public Optional<SqlFailureKind> classify(SQLException failure) {
        String state = String.valueOf(failure.getSQLState());
        return switch (state) {
            case "40P01" -> Optional.of(SqlFailureKind.CONFLICT);
            case "55P03" -> Optional.of(SqlFailureKind.LOCK_TIMEOUT);
            case "42501" -> Optional.of(SqlFailureKind.NO_RIGHT);
            case "22P05" -> Optional.of(SqlFailureKind.UNSTORABLE_TEXT);
            default -> hasEndedSession(failure) ? Optional.of(SqlFailureKind.LOST_CONNECTION) : Optional.empty();
        };
    }

    /** After any fatal error of the server, the driver finds the connection closed, and adds that as a second failure. */
    private boolean hasEndedSession(SQLException failure) {
        SQLException next = failure.getNextException();
        return String.valueOf(failure.getSQLState()).startsWith("57P")
                || exceededLimit(failure).isPresent()
                || (next != null && "08006".equals(next.getSQLState()));
    }

    @Override
    public Optional<String> exceededLimit(SQLException failure) {
        return switch (String.valueOf(failure.getSQLState())) {
            case "25P03" -> Optional.of("idle_in_transaction_session_timeout");
            case "25P04" -> Optional.of("transaction_timeout");
            default -> Optional.empty();
        };
    }

    @Override
    public SQLException asStandardConflict(String call, SQLException failure) {
        return failure;
    }

    /** Every failure aborts the transaction, but the failure does not show whether a savepoint can repair it. */
    @Override
    public boolean hasRolledBack(SQLException failure, Statements sql) {
        return false;
    }

    /** JDBC can cancel only a statement. The driver's own method also ends a commit that waits for a standby. */
    @Override
    public void cancel(Connection connection, @Nullable Statement statement) throws SQLException {
        Optional<DriverTypes.Unwrapped> driver = DriverTypes.unwrap(connection, "org.postgresql.PGConnection");
        if (driver.isPresent()) {
            try {
                driver.get().call("cancelQuery");
            } catch (ReflectiveOperationException e) {
                throw new SQLException("The driver did not cancel the statement", e);
            }
        } else if (statement != null) {
            statement.cancel();
        }
    }

    @Override
    public Optional<LateCancel> cancelAfterLoss(Connection connection) throws SQLException {
        return DriverTypes.ask(connection, "org.postgresql.core.BaseConnection", "getQueryExecutor")
                .map(executor -> (other, age) -> {
                    try {

                        new DriverTypes.Unwrapped(executor.getClass(), executor).call("sendQueryCancel");
                    } catch (ReflectiveOperationException e) {
                        throw new SQLException("The driver did not cancel the statement", e);
                    }
                });
    }

    /** A commit that is cancelled while it waits for a standby reports success, with a warning. */
    @Override
    public boolean isConfirmed(Statements.Call<@Nullable SQLWarning> warnings) throws SQLException {
        for (SQLWarning each = warnings.run(); each != null; each = each.getNextWarning()) {
            if (isAboutStandby(each)) {
                return false;
            }
        }
        return true;
    }

    /**
     * The warning has no SQL state of its own, and the server translates its text. But it names the function of the server
     * that has sent it. If a driver hides that name, each general warning leaves the commit in doubt.
     */
    private static boolean isAboutStandby(SQLWarning warning) {
        try {
            return "SyncRepWaitForLSN"
                    .equals(new DriverTypes.Unwrapped(warning.getClass(), warning)
                            .call("getServerErrorMessage.getRoutine"));
        } catch (ReflectiveOperationException e) {
            return "01000".equals(warning.getSQLState());
        }
    }

    @Override
    public StatementSetting limitLockWait(Duration limit) {
        return local("lock_timeout", limit);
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
    public StatementSetting limitSilence(Duration limit) {
        return local("idle_in_transaction_session_timeout", limit);
    }

    @Override
    public StatementSetting currentRole(Statements sql) throws SQLException {
        String role = sql.one(row -> row.getString(1), "SELECT quote_literal(current_setting('role'))");
        return new StatementSetting("SELECT set_config('role', " + role + ", TRUE)", "");
    }

    /** Unlike {@code SET LOCAL}, this also works for a statement that follows in the same round trip. */
    private static StatementSetting local(String name, Duration value) {
        return new StatementSetting("SELECT set_config('" + name + "', '" + value.toMillis() + "', TRUE)", "");
    }

    /** NOW() would return the time at which the transaction began. */
    @Override
    public String nowMillis() {
        return "CAST(FLOOR(EXTRACT(EPOCH FROM statement_timestamp()) * 1000) AS BIGINT)";
    }

    @Override
    public String nowMillisAfterWork() {
        return nowMillis();
    }

    @Override
    public String withoutMatches(String text) {
        return "REGEXP_REPLACE(" + text + ", ?, '', 'g')";
    }

    @Override
    public String unlessDuplicate() {
        return " ON CONFLICT DO NOTHING";
    }

    @Override
    public String waitingForTable(String verb, Duration limit) {
        return verb;
    }

    @Override
    public String skipLocked() {
        return " SKIP LOCKED";
    }

    /**
     * A cancelled commit can be seen before the standby has it. A row lock is a write, so the query's own commit waits
     * for the standby. This weakest lock does not conflict with updates, and is only taken if there are such standbys.
     */
    @Override
    public String onceReplicated() {
        return " AND current_setting('synchronous_standby_names') <> '' FOR KEY SHARE";
    }

    @Override
    public boolean insertOrCount(Statements sql, CountedRows rows, List<?> key, List<?> arguments) throws SQLException {
        String upsert = rows.insert() + " ON CONFLICT (" + String.join(", ", rows.key()) + ") DO UPDATE SET "
                + rows.counter() + " = " + rows.increased() + " RETURNING " + rows.counter();
        return sql.list(row -> row.getLong(1), upsert, arguments).contains(1L);
    }

    /** PostgreSQL refuses to compare a text with a number, unless the type is left open. */
    @Override
    public int openType() {
        return Types.OTHER;
    }

    @Override
    public boolean returnsUpdatedRows() {
        return true;
    }

    @Override
    public int deleteSome(Statements sql, OldRows rows, int limit) throws SQLException {
        String which = rows.condition() + rows.orderBy();
        return sql.update(delete(rows.table().qualified(), which, Integer.toString(limit)), rows.arguments());
    }

    @Override
    public String deleteSomeWithoutKey(String table, String condition) {
        return delete(table, condition, ":limit");
    }

    /**
     * Locks the rows, which checks their condition again, and deletes them by their addresses. So no further index is
     * read. The same {@code ctid} occurs in each partition of a table. Without {@code MATERIALIZED}, the query could run
     * several times and exceed its limit.
     */
    private static String delete(String table, String which, String limit) {
        return "WITH chosen AS MATERIALIZED (SELECT tableoid, ctid FROM " + table + " WHERE " + which + " LIMIT "
                + limit + " FOR UPDATE SKIP LOCKED) DELETE FROM " + table
                + " WHERE (tableoid, ctid) IN (SELECT * FROM chosen)";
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
    public SqlSyntax syntax(Statements sql) throws SQLException {
        return sql.one(row -> row.getString(1), "SHOW standard_conforming_strings")
                        .equals("on")
                ? SYNTAX
                : syntaxWith(true);
    }

    private static SqlSyntax syntaxWith(boolean escapes) {
        // A string continues, with its kind of escapes, if the next line begins with a quote.
        String gap = "(?:[ \\t\\f]|--[^\\r\\n]*+)*+[\\r\\n](?:\\s|--[^\\r\\n]*+)*+";
        String escaping = between('\'', true) + "(?:" + gap + between('\'', true) + ")*+";
        String letter = "[A-Za-z_\\P{ASCII}]";
        String dollars = "(\\$(?:" + letter + "[\\w\\P{ASCII}]*+)?\\$).*?(?:\\1|\\z)";
        return new SqlSyntax(
                anyOf("[eE]" + escaping, between('\'', escapes), between('"', false), dollars),
                anyOf("--[^\\r\\n]*+"),
                true,
                SqlSyntax.NEVER,
                anyOf(letter + "[\\w$\\P{ASCII}]*+"),
                anyOf("CREATE (OR REPLACE )?(FUNCTION|PROCEDURE)\\b.*\\bBEGIN ATOMIC\\b(?! END\\b).*"));
    }

    /** PostgreSQL commits only when it is told to, and does not let a procedure commit inside a transaction. */
    @Override
    public Pattern endingStatements() {
        return ENDING;
    }

    @Override
    public Pattern harmlessStatements() {
        return ALL;
    }

    @Override
    public boolean endsTransactionsImplicitly() {
        return false;
    }

    @Override
    public Statements.Call<Boolean> watchTransaction(Statements sql, String name) {
        return () -> true;
    }

    /**
     * After a failed statement, PostgreSQL treats a commit as a rollback, without an error. It rejects every other
     * statement then. This one also checks the deferred constraints.
     */
    @Override
    public void requireCommittable(Statements sql) throws SQLException {
        sql.execute("SET CONSTRAINTS ALL IMMEDIATE");
    }

    /** Each answer of the server tells the driver whether the transaction has failed. A wrapper may hide the driver. */
    @Override
    public boolean mayRollBackSilently(Connection connection) {
        try {
            Optional<DriverTypes.Unwrapped> driver =
                    DriverTypes.unwrap(connection, "org.postgresql.core.BaseConnection");
            return driver.isEmpty()
                    || !String.valueOf(driver.get().call("getTransactionState")).equals("OPEN");
        } catch (SQLException | ReflectiveOperationException | RuntimeException e) { // wrappers throw anything
            return true;
        }
    }

    /** A deferred trigger can fail with any SQL state. */
    @Override
    public boolean isRefusedCommit(SQLException failure) {
        String state = failure.getSQLState();
        return state != null
                && state.length() == 5
                && !UNKNOWN_RESULT.matcher(state).matches();
    }

    @Override
    public Optional<UpdateAndCommit> updateAndCommit() {
        return Optional.of(PostgreSqlDialect::commitsWith);
    }

    /**
     * Only a failure makes the server skip the commit. So without a row, a cast fails. A deferred trigger can fail with
     * the same SQL state, but only this failure quotes our text, in any language of the server.
     */
    private static boolean commitsWith(Statements sql, RowUpdate update) throws SQLException {
        try {
            sql.executeWithCommit(
                    "WITH written AS (" + update.statement() + " RETURNING 1) SELECT CAST(CASE COUNT(*) WHEN 1 THEN '1'"
                            + " ELSE '" + NO_ROW + "' END AS INT) FROM written; COMMIT",
                    update.arguments());
            return true;
        } catch (SQLException e) {
            if (INVALID_TEXT.equals(e.getSQLState())
                    && String.valueOf(e.getMessage()).contains(NO_ROW)) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public String quote(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    @Override
    public List<String> searchPath(Statements sql) throws SQLException {
        return sql.list(
                row -> row.getString(1),
                "SELECT name FROM unnest(current_schemas(FALSE)) WITH ORDINALITY AS path (name, n) ORDER BY n");
    }

    @Override
    public String noSchemaRemedy() {
        return "Create the schema, and name it in the setting schema, in the URL, or in the account's search_path";
    }

    @Override
    public Map<String, String> columns(Statements sql, QualifiedTable table) throws SQLException {
        return ColumnType.byName(sql.list(
                row -> Map.entry(row.getString(1), row.getString(2)),
                "SELECT a.attname, concat(format_type(a.atttypid, a.atttypmod), CASE WHEN a.atttypid ="
                        + " 'numeric'::regtype AND a.atttypmod < 0 THEN '(1000)' END, ' COLLATE ' || c.collname, CASE"
                        + " WHEN a.attnotnull THEN ' NOT NULL' END) FROM pg_attribute a LEFT JOIN pg_collation c ON"
                        + " c.oid = a.attcollation WHERE a.attnum > 0 AND NOT a.attisdropped AND a.attrelid ="
                        + " to_regclass(?) ORDER BY a.attnum",
                table.qualified()));
    }

    @Override
    public List<KeyColumn> uniqueKeys(Statements sql, QualifiedTable table) throws SQLException {
        return sql.list(
                row -> new KeyColumn(row.getString(1), row.getString(2)),
                "SELECT CASE WHEN x.indisprimary THEN 'PRIMARY ' ELSE '' END || i.relname, a.attname FROM pg_index x"
                        + " JOIN pg_class i ON i.oid = x.indexrelid JOIN pg_attribute a ON a.attrelid = x.indrelid AND"
                        + " a.attnum = ANY ((string_to_array(x.indkey::text, ' ')::int[])[1:x.indnkeyatts]) WHERE"
                        + " x.indisunique AND x.indisvalid AND x.indimmediate AND x.indpred IS NULL AND x.indexprs IS"
                        + " NULL AND x.indrelid = to_regclass(?)",
                table.qualified());
    }

    @Override
    public List<String> indexes(Statements sql, QualifiedTable table) throws SQLException {
        return sql.list(
                row -> row.getString(1),
                "SELECT relname FROM pg_index JOIN pg_class c ON c.oid = indexrelid WHERE indrelid = to_regclass(?)",
                table.qualified());
    }

    @Override
    public boolean isView(Statements sql, QualifiedTable table) throws SQLException {
        return is(sql, table, "relkind = 'v'");
    }

    @Override
    public Optional<UnsafeStorage> unsafeStorage(Statements sql, QualifiedTable table) throws SQLException {
        return is(sql, table, "relpersistence = 'u'")
                ? Optional.of(new UnsafeStorage("it is UNLOGGED, so a crash of the server empties it", "SET LOGGED"))
                : Optional.empty();
    }

    private static boolean is(Statements sql, QualifiedTable table, String condition) throws SQLException {
        String query = "SELECT 1 FROM pg_class WHERE oid = to_regclass(?) AND " + condition;
        return sql.first(row -> true, query, table.qualified()).isPresent();
    }

    /** Concurrent definitions would fail, so they take turns. The number of the lock is "coordkit" in ASCII. */
    @Override
    public void define(Statements sql, List<String> statements) throws SQLException {
        sql.execute("SELECT pg_advisory_xact_lock(7165068069271464308);\n" + String.join("\n;", statements));
    }

    @Override
    public boolean showsUnfinishedTables() {
        return false;
    }

    @Override
    public String numberedRows(String column, long first) {
        return "(" + column + " BIGINT NOT NULL GENERATED BY DEFAULT AS IDENTITY (START WITH " + first
                + ") PRIMARY KEY)";
    }

    /** The subquery sees only rows that were committed before the sequence gave this number. */
    @Override
    public Optional<Long> insertNumbered(Statements sql, QualifiedTable table, String column) throws SQLException {
        return sql.one(
                row -> row.getLong(1) > row.getLong(2) ? Optional.of(row.getLong(1)) : Optional.empty(),
                "INSERT INTO " + table + " (" + column + ") VALUES (DEFAULT) RETURNING " + column + ", (SELECT MAX("
                        + column + ") FROM " + table + ")");
    }

    @Override
    public void skipNumbers(Statements sql, QualifiedTable table, String column, long last) throws SQLException {
        PostgreSqlSequences.skip(sql, table, column, last);
    }

    @Override
    public Optional<ColumnSequence> sequence(Statements sql, QualifiedTable table, String column) throws SQLException {
        return PostgreSqlSequences.find(sql, table, column);
    }

    @Override
    public String alterTable(String table, List<String> changes) {
        return changes.stream()
                .map(change -> "ALTER TABLE " + table + " " + change)
                .collect(Collectors.joining("; "));
    }

    /** Each part of a column's definition has a command of its own. */
    @Override
    public String alterColumn(String column, String definition) {
        String change = ", ALTER COLUMN " + column;
        Matcher preset = DEFAULT.matcher(definition);
        return "ALTER COLUMN " + column + " TYPE " + preset.replaceFirst("").replace(NOT_NULL, "")
                + (preset.reset().find() ? change + " SET DEFAULT " + preset.group(1) : "")
                + change + (definition.contains(NOT_NULL) ? " SET" : " DROP") + NOT_NULL;
    }

    @Override
    public String addColumns(List<String> columns) {
        return "ADD COLUMN " + String.join(", ADD COLUMN ", columns);
    }

    @Override
    public String dropPrimaryKey(String key) {
        return key.replaceFirst("PRIMARY", "DROP CONSTRAINT");
    }

    @Override
    public void alterInPlace(Statements sql, String alter) throws SQLException {
        sql.with(limitLockWait(Duration.ofSeconds(1)), () -> sql.update(alter));
    }

    @Override
    public boolean startsSnapshotAtFirstRead() {
        return false;
    }

    @Override
    public String commitAndChain() {
        return "COMMIT AND CHAIN";
    }
}
