package io.coordkit.internal.sql;

import static io.coordkit.internal.sql.SqlSyntax.anyOf;
import static io.coordkit.internal.sql.SqlSyntax.between;

import io.coordkit.internal.sql.CommitRisk.Reach;
import io.coordkit.internal.sql.ServerTraits.Cluster;
import io.coordkit.sql.DatabaseKind;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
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
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * MySQL 8 or later, and MariaDB 10.11 or later, with the storage engine InnoDB. {@link io.coordkit.sql.CommitDurability}
 * explains the settings for durable commits.
 */
enum MySqlDialect implements Dialect {
    MYSQL,
    MARIADB;

    /** MariaDB turns a list of 1,000 values into a subquery. A statement may then lock more rows than those listed. */
    private static final int KEYS_AT_ONCE = 500;
    /** Limits the reading of keys whose rows are not deleted. */
    private static final int MAX_ROUNDS = 10;

    private static final String FLUSH = "innodb_flush_log_at_trx_commit";
    static final String PACKET = "max_allowed_packet";
    private static final String SAFE_UPDATES = "sql_safe_updates";
    private static final String COMPLETION = "completion_type";
    /** With several hosts, or inside a wrapper, a driver may change the server between two statements in auto-commit mode. */
    private static final Pattern ONE_SERVER =
            Pattern.compile("jdbc:(mysql|mariadb)://[^,/?]*([/?].*)?", Pattern.DOTALL);

    private static final String ENGINE_READ_ONLY = "innodb_read_only";
    private static final String SYNC_WAIT = "wsrep_sync_wait";
    private static final String GROUP = "group_replication_group_name";
    private static final String SINGLE_PRIMARY = "group_replication_single_primary_mode";
    private static final String CONSISTENCY = "group_replication_consistency";
    /** The bits for queries, for updates and deletions, and for inserts. */
    private static final int SYNC_ALL = 7;

    private static final String OF_TABLE = " WHERE table_schema = ? AND table_name IN (?, ?)";
    private static final int NO_SUCH_SAVEPOINT = 1305;
    private static final SqlSyntax SYNTAX = syntaxWith(true, true);
    /** Source: "Statements That Cause an Implicit Commit" in the manuals of MySQL and MariaDB. */
    private static final Pattern ENDING = anyOf(
            "(ALTER|BACKUP|CHECK|COMMIT|FLUSH|GRANT|INSTALL|LOCK|OPTIMIZE|RENAME|REPAIR|RESET|REVOKE)\\b",
            "(TRUNCATE|UNINSTALL|XA)\\b",
            "ANALYZE (LOCAL |NO_WRITE_TO_BINLOG )?TABLE\\b",
            "(BEGIN|START TRANSACTION)\\b(?! NOT ATOMIC)",
            "CREATE (?!(OR REPLACE )?TEMPORARY TABLE\\b)",
            "DROP (?!(TEMPORARY|PREPARE)\\b)",
            "ROLLBACK\\b(?! (WORK )?TO\\b)",
            "SET (PASSWORD|DEFAULT ROLE)\\b",
            "SET\\b.*(?<![^@]@)\\bAUTOCOMMIT'?+ ?+:?= ?+(?!(0|OFF|'OFF'|FALSE) ?(,|$))");

    private static final Pattern HARMLESS =
            anyOf("(CREATE|DESC|DESCRIBE|DO|DROP|LOAD DATA|PREPARE|ROLLBACK|SET(?! STATEMENT)|USE)\\b");

    /** Both drivers work with both servers, so only the version tells them apart. */
    static MySqlDialect of(DatabaseMetaData database) throws SQLException {
        return String.valueOf(database.getDatabaseProductVersion()).contains("MariaDB") ? MARIADB : MYSQL;
    }

    @Override
    public DatabaseKind kind() {
        return DatabaseKind.MYSQL;
    }

    @Override
    public Set<String> products() {
        return Set.of("mysql", "mariadb");
    }

    @Override
    public Optional<Duration> timeoutUnit(String jdbcUrl) {
        return WrappedUrls.plain(jdbcUrl).matches("(?s)jdbc:(mysql|mysql\\+srv|mariadb):.*")
                ? Optional.of(Duration.ofMillis(1))
                : Optional.empty();
    }

    @Override
    public Optional<String> xaDataSource(String jdbcUrl) {
        if (jdbcUrl.startsWith("jdbc:mariadb:")) {
            return Optional.of("org.mariadb.jdbc.MariaDbDataSource");
        }
        return jdbcUrl.startsWith("jdbc:mysql:")
                ? Optional.of("com.mysql.cj.jdbc.MysqlXADataSource")
                : Optional.empty();
    }

    @Override
    public Optional<String> mayVanish(String jdbcUrl) {
        return Optional.empty();
    }

    @Override
    public List<CommitRisk> checkDurability(Statements sql, String database) throws SQLException {
        Map<String, String> settings = durabilitySettings(sql);
        String remedy = durabilityRemedy(settings);
        List<CommitRisk> risks = new ArrayList<>();
        if (!remedy.isEmpty()) {
            boolean staysInProcess = "0".equals(settings.get(FLUSH));
            risks.add(new CommitRisk(
                    staysInProcess ? Reach.ALL_COMPONENTS : Reach.TWO_PHASE,
                    "Database " + database + " may lose acknowledged commits when its "
                            + (staysInProcess ? "server crashes" : "machine fails")
                            + ", and with them locks, IDs or parts of transactions. Its settings are " + settings
                            + ". Run " + remedy + " and set the same in the server's configuration file"));
        }
        if ("ON".equalsIgnoreCase(settings.get("log_bin"))) {
            MySqlReplication.ifReadable(sql)
                    .flatMap(state -> state.risk(database).or(() -> state.earlyVisibility(database)))
                    .ifPresent(message -> risks.add(new CommitRisk(Reach.NONE, message)));
        }
        return risks;
    }

    /** Settings that this version of the server does not have are missing. */
    private static Map<String, String> durabilitySettings(Statements sql) throws SQLException {
        return variables(sql, "GLOBAL", "log_bin", "sync_binlog", "binlog_storage_engine", FLUSH);
    }

    private static Map<String, String> variables(Statements sql, String scope, String... names) throws SQLException {
        return show(sql, scope + " VARIABLES", names);
    }

    /** Returns variables or status values by their names in lower case. */
    static Map<String, String> show(Statements sql, String what, String... names) throws SQLException {
        Map<String, String> settings = new TreeMap<>();
        sql.list(
                        row -> Map.entry(row.getString(1), String.valueOf(row.getString(2))),
                        "SHOW " + what + " WHERE Variable_name IN ('" + String.join("', '", names) + "')")
                .forEach(each -> settings.put(each.getKey().toLowerCase(Locale.ROOT), each.getValue()));
        return settings;
    }

    /** Returns the statements that make commits durable; empty if they are durable already. */
    private static String durabilityRemedy(Map<String, String> settings) {
        String flush = settings.getOrDefault(FLUSH, "1");
        if (flush.equals("3")) {
            return "";
        }
        boolean binaryLogIsApart = "ON".equalsIgnoreCase(settings.get("log_bin"))
                && !"innodb".equalsIgnoreCase(settings.get("binlog_storage_engine"));
        return Stream.of(
                        flush.equals("1") ? "" : "SET GLOBAL " + FLUSH + " = 1",
                        binaryLogIsApart && !"1".equals(settings.get("sync_binlog"))
                                ? "SET GLOBAL sync_binlog = 1"
                                : "")
                .filter(statement -> !statement.isEmpty())
                .collect(Collectors.joining("; "));
    }

    /**
     * A node of a cluster applies the commits of other nodes a moment later. Until then, a release would not find its lock,
     * and a query would miss a decision. {@code sql_safe_updates} rejects writes by their plans, even some by key.
     */
    @Override
    public ServerTraits traits(Statements sql) throws SQLException {
        Map<String, String> settings = variables(
                sql,
                "SESSION",
                "wsrep_on",
                "wsrep_provider",
                SYNC_WAIT,
                SAFE_UPDATES,
                COMPLETION,
                GROUP,
                SINGLE_PRIMARY,
                CONSISTENCY);
        StatementSetting ownWrites =
                "ON".equalsIgnoreCase(settings.get(SAFE_UPDATES)) ? session(SAFE_UPDATES, 0) : StatementSetting.NONE;
        // With another completion type, a commit would begin the next transaction, which the pool's next user would
        // get.
        boolean starts = "NO_CHAIN".equals(settings.get(COMPLETION))
                && ONE_SERVER
                        .matcher(String.valueOf(sql.connection().getMetaData().getURL()))
                        .matches();

        if ("ON".equalsIgnoreCase(settings.get("wsrep_on")) && !"none".equals(settings.get("wsrep_provider"))) {
            boolean lags = (Long.parseLong(settings.getOrDefault(SYNC_WAIT, "0")) & SYNC_ALL) != SYNC_ALL;
            return new ServerTraits(
                    Cluster.GALERA, lags ? session(SYNC_WAIT, SYNC_ALL) : StatementSetting.NONE, ownWrites, starts);
        }
        return groupOfPrimaries(settings).isPresent()
                ? new ServerTraits(Cluster.MYSQL_GROUP, freshReadsInGroup(settings), ownWrites, starts)
                : new ServerTraits(Cluster.NONE, StatementSetting.NONE, ownWrites, starts);
    }

    /** Returns the group's name. The settings decide, and not the members, because a further primary can join at any time. */
    private static Optional<String> groupOfPrimaries(Map<String, String> settings) {
        return Optional.ofNullable(settings.get(GROUP))
                .filter(name -> !name.isEmpty() && "OFF".equalsIgnoreCase(settings.get(SINGLE_PRIMARY)));
    }

    private static StatementSetting freshReadsInGroup(Map<String, String> settings) {
        return switch (settings.getOrDefault(CONSISTENCY, "")) {
            case "BEFORE", "BEFORE_AND_AFTER" -> StatementSetting.NONE;
            case "AFTER" -> session(CONSISTENCY, "'BEFORE_AND_AFTER'"); // the application's readers may rely on AFTER
            default -> session(CONSISTENCY, "'BEFORE'");
        };
    }

    @Override
    public SizeLimit largestValue(Statements sql) throws SQLException {
        return sql.one(row -> new SizeLimit(row.getLong(1), PACKET + " of the database"), "SELECT @@" + PACKET);
    }

    @Override
    public Optional<LockWait> lockWait(Statements sql) throws SQLException {
        return sql.first(
                row -> new LockWait(row.getInt(1), "sessionVariables=innodb_lock_wait_timeout=3"),
                "SELECT @@innodb_lock_wait_timeout");
    }

    @Override
    public boolean damagesAwaitedRows() {
        return false;
    }

    @Override
    public boolean locksGapAfterWait() {
        return true;
    }

    @Override
    public boolean readsUncommitted(Connection connection) throws SQLException {
        return connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED;
    }

    /** All databases of a server count as one, and so do all nodes of a cluster with several writers. */
    @Override
    public String identity(Statements sql) throws SQLException {
        Optional<String> group = groupOfPrimaries(variables(sql, "GLOBAL", GROUP, SINGLE_PRIMARY));
        String cluster = sql.first(row -> row.getString(2), "SHOW STATUS LIKE 'wsrep_cluster_state_uuid'")
                .or(() -> group)
                .orElse("");
        return cluster.isEmpty()
                ? sql.one(row -> row.getString(1), "SELECT CONCAT_WS(' ', @@hostname, @@port, @@server_id, @@datadir)")
                : cluster;
    }

    @Override
    public boolean isReadOnly(Statements sql) throws SQLException {
        return sql.one(row -> row.getBoolean(1), "SELECT " + isOn("read_only") + " OR " + isOn(ENGINE_READ_ONLY));
    }

    /** An administrator may write in spite of {@code read_only}. A read-only engine accepts the probe, but no write. */
    @Override
    public boolean acceptsWrites(Statements sql, QualifiedTable table) throws SQLException {
        return TableCatalog.mayLock(sql, table)
                && sql.one(row -> !row.getBoolean(1), "SELECT " + isOn(ENGINE_READ_ONLY));
    }

    private static String isOn(String flag) {
        return "CONCAT(@@" + flag + ") NOT IN ('0', 'OFF')";
    }

    @Override
    public boolean prefersExecuteUpdate() {
        return this == MYSQL;
    }

    @Override
    public String serverVersion(Statements sql) throws SQLException {
        return sql.one(row -> String.valueOf(row.getString(1)), "SELECT version()");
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
        return MySqlErrors.classify(failure);
    }

    @Override
    public Optional<String> exceededLimit(SQLException failure) {
        return Optional.empty();
    }

    @Override
    public SQLException asStandardConflict(String call, SQLException failure) {
        return MySqlErrors.asStandardConflict(call, failure);
    }

    @Override
    public boolean hasRolledBack(SQLException failure, Statements sql) {
        return MySqlErrors.hasRolledBack(failure, sql);
    }

    /** The server limits the wait of a commit for its replica itself. */
    @Override
    public void cancel(Connection connection, @Nullable Statement statement) throws SQLException {
        if (statement != null) {
            statement.cancel();
        }
    }

    /** On MariaDB, {@code KILL} and {@code KILL QUERY} end a commit's wait for the semi-synchronous replica. */
    @Override
    public boolean mayCancelCommit() {
        return this == MYSQL;
    }

    @Override
    public String withLockWait(String write, long mostSeconds) {
        return onMariaDbWith("innodb_lock_wait_timeout=LEAST(@@innodb_lock_wait_timeout, " + mostSeconds + ")", write);
    }

    /** As a comment, so that drivers and proxies still recognize the statement. */
    private static String onMariaDbWith(String setting, String statement) {
        return "/*M! SET STATEMENT " + setting + " FOR */ " + statement;
    }

    /** After a failover, another session may have the same number. Its statement would not have that age. */
    @Override
    public Optional<LateCancel> cancelAfterLoss(Connection connection) throws SQLException {
        Optional<Object> session = DriverTypes.ask(connection, "com.mysql.cj.jdbc.JdbcConnection", "getId");
        if (session.isEmpty()) {
            session = DriverTypes.ask(connection, "org.mariadb.jdbc.Connection", "getThreadId");
        }
        return session.map(id -> (other, age) -> {
            String same = "SELECT id FROM information_schema.processlist WHERE id = ? AND info IS NOT NULL AND"
                    + " time >= ? AND user = SUBSTRING_INDEX(USER(), '@', 1)";
            for (long found : other.list(row -> row.getLong(1), same, id, age.toSeconds() - 1)) {
                other.execute("KILL QUERY " + found);
            }
        });
    }

    @Override
    public boolean isConfirmed(Statements.Call<@Nullable SQLWarning> warnings) {
        return true;
    }

    @Override
    public StatementSetting limitLockWait(Duration limit) {
        return session("innodb_lock_wait_timeout", Math.max(1, limit.toSeconds()));
    }

    @Override
    public StatementSetting limitSilence(Duration limit) {
        return session("wait_timeout", limit.toSeconds());
    }

    /** Roles cannot be changed for one transaction. */
    @Override
    public StatementSetting currentRole(Statements sql) {
        return StatementSetting.NONE;
    }

    private static StatementSetting session(String name, Object value) {
        String earlier = "@coordkit_" + name;
        return new StatementSetting(
                "SET " + earlier + " = @@SESSION." + name + ", SESSION " + name + " = " + value,
                "SET SESSION " + name + " = " + earlier);
    }

    /** UNIX_TIMESTAMP(NOW(3)) would depend on the session's time zone, where one hour occurs twice each autumn. */
    @Override
    public String nowMillis() {
        return "(TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000)";
    }

    @Override
    public String nowMillisAfterWork() {
        return nowMillis();
    }

    @Override
    public String withoutMatches(String text) {
        return "REGEXP_REPLACE(" + text + ", ?, '')";
    }

    @Override
    public String skipLocked() {
        return " SKIP LOCKED";
    }

    @Override
    public String unlessDuplicate() {
        return "";
    }

    @Override
    public String waitingForTable(String verb, Duration limit) {
        String setting =
                "lock_wait_timeout=" + Math.max(1, limit.plusMillis(999).toSeconds());
        return this == MARIADB ? onMariaDbWith(setting, verb) : verb + " /*+ SET_VAR(" + setting + ") */";
    }

    @Override
    public String onceReplicated() {
        return "";
    }

    /**
     * INSERT IGNORE would take a shared lock on an existing row, so two calls that then write it would deadlock.
     *
     * <p>The server counts 1 for a new row, and 2 for a changed one. But Connector/J reports 1 for both if its setting
     * {@code compensateOnDuplicateKeyUpdateCounts} is on. So a change also reports the counter as a generated key.
     */
    @Override
    public boolean insertOrCount(Statements sql, CountedRows rows, List<?> key, List<?> arguments) throws SQLException {
        String change = rows.counter() + " = LAST_INSERT_ID(" + rows.increased() + ")";
        return sql.writesOneWithoutKey(rows.insert() + " ON DUPLICATE KEY UPDATE " + change, arguments);
    }

    @Override
    public int openType() {
        return Types.VARCHAR;
    }

    @Override
    public boolean returnsUpdatedRows() {
        return false;
    }

    /**
     * A {@code DELETE} locks each row that it looks at, and the gap before that row. If it meets a locked row, it waits
     * and keeps all these locks. Then nobody can insert into these gaps. So the keys are first read without a lock.
     * Another process may read the same keys and delete them first. A short count would then look like the end of the
     * old rows, so further keys are read.
     */
    @Override
    public int deleteSome(Statements sql, OldRows rows, int limit) throws SQLException {
        int deleted = 0;
        for (int round = 0; round < MAX_ROUNDS && deleted < limit; round++) {
            int wanted = limit - deleted;
            List<List<Object>> keys = sql.list(
                    row -> values(row, rows.key()),
                    "SELECT " + String.join(", ", rows.key()) + " FROM " + rows.table() + " WHERE " + rows.condition()
                            + rows.orderBy() + " LIMIT " + wanted,
                    rows.arguments());
            deleted += keys.isEmpty() ? 0 : delete(sql, rows, keys);
            if (keys.size() < wanted) {
                break;
            }
        }
        return deleted;
    }

    private int delete(Statements sql, OldRows rows, List<List<Object>> keys) throws SQLException {
        // Without the hint, the database reads the whole table if these are many of its rows.
        String byKey = KeyColumn.keyOf(uniqueKeys(sql, rows.table()), Set.copyOf(rows.key()))
                .map(key -> " FORCE INDEX (" + quote(key) + ")")
                .orElse("");

        int deleted = 0;
        for (int from = 0; from < keys.size(); from += KEYS_AT_ONCE) {
            deleted += deleteByKeys(
                    sql, rows.table() + byKey, rows, keys.subList(from, Math.min(keys.size(), from + KEYS_AT_ONCE)));
        }
        return deleted;
    }

    /**
     * Keys that differ only in their first column share a list for {@code IN}, which the database searches quickly. With
     * a condition for each key, it would compare each row with all keys.
     *
     * <p>Locked rows are skipped. While the statement waited for one, it would keep the others locked, and could deadlock
     * with a transaction of the application. The limit makes the database finish the inner query first.
     */
    private static int deleteByKeys(Statements sql, String byKey, OldRows rows, List<List<Object>> keys)
            throws SQLException {
        String others = rows.key().stream()
                .skip(1)
                .map(column -> " AND " + column + " = ?")
                .collect(Collectors.joining());
        List<String> groups = new ArrayList<>();
        List<Object> values = new ArrayList<>();
        keys.stream()
                .collect(Collectors.groupingBy(key -> key.subList(1, key.size())))
                .forEach((rest, group) -> {
                    groups.add("(" + rows.key().get(0) + " IN (" + Statements.marks(group) + ")" + others + ")");
                    group.forEach(key -> values.add(key.get(0)));
                    values.addAll(rest);
                });
        String key = String.join(", ", rows.key());
        String free = "SELECT " + key + " FROM " + byKey + " WHERE (" + String.join(" OR ", groups) + ") AND ("
                + rows.condition() + ") LIMIT " + keys.size() + " FOR UPDATE SKIP LOCKED";
        return sql.update(
                "DELETE " + rows.table() + " FROM (" + free + ") AS unlocked STRAIGHT_JOIN " + byKey + " USING (" + key
                        + ")",
                values,
                rows.arguments());
    }

    private static List<Object> values(ResultSet row, List<String> columns) throws SQLException {
        List<Object> values = new ArrayList<>();
        for (String column : columns) {
            values.add(row.getObject(column));
        }
        return values;
    }

    @Override
    public String deleteSomeWithoutKey(String table, String condition) {
        return "DELETE FROM " + table + " WHERE " + condition + " LIMIT :limit";
    }

    @Override
    public boolean hasDatabasesAsSchemas() {
        return true;
    }

    @Override
    public SqlSyntax syntax() {
        return SYNTAX;
    }

    @Override
    public SqlSyntax syntax(Statements sql) throws SQLException {
        String mode = sql.one(row -> row.getString(1), "SELECT @@SESSION.sql_mode");
        boolean escapes = !mode.contains("NO_BACKSLASH_ESCAPES");
        return syntaxWith(escapes, escapes && !mode.contains("ANSI_QUOTES"));
    }

    /** Two dashes begin a comment only before white space: 5--1 is 6. */
    private static SqlSyntax syntaxWith(boolean escapesInSingleQuotes, boolean escapesInDoubleQuotes) {
        return new SqlSyntax(
                anyOf(between('\'', escapesInSingleQuotes), between('"', escapesInDoubleQuotes), between('`', false)),
                anyOf("(?:#|--(?![^\\p{Cntrl} ]))[^\\n]*+"),
                false,
                anyOf("/\\*M?!\\d*+"),
                anyOf("[\\w$]++"),
                SqlSyntax.NEVER);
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

    /** Sets a savepoint, which disappears when the transaction ends. */
    @Override
    public Statements.Call<Boolean> watchTransaction(Statements sql, String name) throws SQLException {
        sql.execute("SAVEPOINT " + name);
        return () -> {
            try {
                sql.execute("RELEASE SAVEPOINT " + name);
                return true;
            } catch (SQLException e) {
                if (e.getErrorCode() == NO_SUCH_SAVEPOINT) {
                    return false;
                }
                throw e;
            }
        };
    }

    @Override
    public void requireCommittable(Statements sql) {}

    @Override
    public boolean mayRollBackSilently(Connection connection) {
        return false;
    }

    @Override
    public boolean isRefusedCommit(SQLException failure) {
        return MySqlErrors.isDeadlock(failure);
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
        return Optional.of(this == MARIADB ? "@@global.server_id" : "@@global.server_uuid");
    }

    @Override
    public Optional<String> namedLockQuery() {
        return Optional.of("SELECT IS_USED_LOCK(?) IS NOT NULL");
    }

    @Override
    public String quote(String name) {
        return '`' + name.replace("`", "``") + '`';
    }

    /** Without the cast, MySQL cuts the name to 34 characters in a cursor, as with {@code useCursorFetch}. */
    @Override
    public List<String> searchPath(Statements sql) throws SQLException {
        return sql.list(
                row -> row.getString(1), "SELECT CAST(DATABASE() AS CHAR(64)) FROM DUAL WHERE DATABASE() IS NOT NULL");
    }

    @Override
    public String noSchemaRemedy() {
        return "Add the database to the URL, as in jdbc:mysql://localhost/shop, or name it in the setting schema";
    }

    @Override
    public Map<String, String> columns(Statements sql, QualifiedTable table) throws SQLException {
        return ColumnType.byName(sql.list(
                row -> Map.entry(
                        row.getString(1),
                        row.getString(2)
                                + (row.getString(3) == null ? "" : " COLLATE " + row.getString(3))
                                + ("NO".equals(row.getString(4)) ? " NOT NULL" : "")),
                "SELECT column_name, column_type, collation_name, is_nullable FROM information_schema.columns"
                        + OF_TABLE + " ORDER BY ordinal_position",
                names(table)));
    }

    @Override
    public boolean startsSnapshotAtFirstRead() {
        return true;
    }

    @Override
    public String commitAndChain() {
        return "COMMIT AND CHAIN";
    }

    /** A key may cover only the beginning of a text. It then rejects different texts that begin alike. */
    @Override
    public List<KeyColumn> uniqueKeys(Statements sql, QualifiedTable table) throws SQLException {
        return sql.list(
                row -> new KeyColumn(row.getString(1), row.getString(2) + (row.getBoolean(3) ? "(beginning)" : "")),
                "SELECT index_name, column_name, sub_part IS NOT NULL FROM information_schema.statistics" + OF_TABLE
                        + " AND non_unique = 0",
                names(table));
    }

    @Override
    public List<String> indexes(Statements sql, QualifiedTable table) throws SQLException {
        return sql.list(
                row -> row.getString(1),
                "SELECT index_name FROM information_schema.statistics" + OF_TABLE,
                names(table));
    }

    @Override
    public boolean isView(Statements sql, QualifiedTable table) throws SQLException {
        return sql.first(row -> true, "SELECT 1 FROM information_schema.views" + OF_TABLE, names(table))
                .isPresent();
    }

    @Override
    public Optional<UnsafeStorage> unsafeStorage(Statements sql, QualifiedTable table) throws SQLException {
        return sql.first(
                row -> new UnsafeStorage(
                        "its storage engine " + row.getString(1) + " has no transactions", "ENGINE = InnoDB"),
                "SELECT engine FROM information_schema.tables" + OF_TABLE
                        + " AND engine IN (SELECT engine FROM information_schema.engines WHERE transactions <> 'YES')",
                names(table));
    }

    private static List<String> names(QualifiedTable table) {
        return List.of(table.schema(), table.name(), table.name().toUpperCase(Locale.ROOT));
    }

    @Override
    public void define(Statements sql, List<String> statements) throws SQLException {
        for (String statement : statements) {
            sql.execute(statement);
        }
    }

    @Override
    public boolean showsUnfinishedTables() {
        return false;
    }

    @Override
    public String numberedRows(String column, long first) {
        return "(" + column + " BIGINT NOT NULL AUTO_INCREMENT PRIMARY KEY) ENGINE = InnoDB AUTO_INCREMENT = " + first;
    }

    /** With the SQL mode {@code NO_AUTO_VALUE_ON_ZERO}, {@code DEFAULT} would store 0. */
    @Override
    public Optional<Long> insertNumbered(Statements sql, QualifiedTable table, String column) throws SQLException {
        return sql.updateReturning(column, "INSERT INTO " + table + " (" + column + ") VALUES (NULL)");
    }

    @Override
    public void skipNumbers(Statements sql, QualifiedTable table, String column, long last) throws SQLException {
        sql.update("INSERT INTO " + table + " (" + column + ") VALUES (?)", last);
    }

    /** Each inserted or replicated row raises the counter, and {@code ALTER TABLE} cannot set it below a row. */
    @Override
    public Optional<ColumnSequence> sequence(Statements sql, QualifiedTable table, String column) {
        return Optional.empty();
    }

    @Override
    public String alterTable(String table, List<String> changes) {
        return "ALTER TABLE " + table + " " + String.join(", ", changes);
    }

    @Override
    public String alterColumn(String column, String definition) {
        return "MODIFY " + column + " " + definition;
    }

    @Override
    public String addColumns(List<String> columns) {
        return "ADD COLUMN " + String.join(", ADD COLUMN ", columns);
    }

    @Override
    public String dropPrimaryKey(String key) {
        return "DROP PRIMARY KEY";
    }

    @Override
    public void alterInPlace(Statements sql, String alter) throws SQLException {
        if (traits(sql).cluster() == Cluster.MYSQL_GROUP) {
            throw new SQLFeatureNotSupportedException(
                    "a MySQL group with several primaries does not protect a change of"
                            + " a table against the other servers. First send all writes to one server");
        }
        Duration limit = Duration.ofSeconds(1);
        String algorithm = alter.startsWith("CREATE INDEX") ? " ALGORITHM = INPLACE" : ", ALGORITHM = INSTANT";
        // On MariaDB, a prepared branch without a connection holds only locks of InnoDB, which have their own limit.
        sql.with(
                session("lock_wait_timeout", limit.toSeconds()),
                () -> sql.with(limitLockWait(limit), () -> sql.update(alter + algorithm)));
    }
}
