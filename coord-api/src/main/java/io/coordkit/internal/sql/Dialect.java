package io.coordkit.internal.sql;

import io.coordkit.ConfigurationException;
import io.coordkit.sql.DatabaseKind;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All that differs between kinds of databases. No method has a default, so the compiler names every gap of a further
 * database. Implementations are stateless.
 */
public interface Dialect {
    static Dialect of(DatabaseKind kind) {
        return switch (kind) {
            case MYSQL -> MySqlDialect.MYSQL;
            case H2 -> H2Dialect.INSTANCE;
            case POSTGRESQL -> PostgreSqlDialect.INSTANCE;
        };
    }

    /** Returns the dialect of the connection, or throws a {@link ConfigurationException} if there is none. */
    static Dialect of(Connection connection) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        String product = database.getDatabaseProductName();
        Dialect found = all().filter(dialect -> dialect.products().contains(product.toLowerCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> new ConfigurationException(
                        "Database '" + product + "' is not supported; use PostgreSQL, MySQL, MariaDB or H2"));
        return found.kind() == DatabaseKind.MYSQL ? MySqlDialect.of(database) : found;
    }

    /** Whether the connection has this dialect. Unlike {@link #of(Connection)}, this accepts any database. */
    static boolean fits(Dialect dialect, Connection connection) throws SQLException {
        return dialect.products()
                .contains(connection.getMetaData().getDatabaseProductName().toLowerCase(Locale.ROOT));
    }

    /** The syntax of any database. One that is not supported gets that of PostgreSQL, which is close to standard SQL. */
    static SqlSyntax syntaxOf(Connection connection) throws SQLException {
        try {
            return of(connection).syntax();
        } catch (ConfigurationException unsupported) {
            return PostgreSqlDialect.INSTANCE.syntax();
        }
    }

    static Stream<Dialect> all() {
        return Stream.of(DatabaseKind.values()).map(Dialect::of);
    }

    /** The unit in which the driver of this URL expects timeouts. Empty if it has none, or is unknown. */
    static Optional<Duration> timeoutUnitOf(String jdbcUrl) {
        return all().flatMap(dialect -> dialect.timeoutUnit(jdbcUrl).stream()).findFirst();
    }

    // The database and its driver

    /** A module with a protocol for each database chooses it by one {@code switch} on this value. */
    DatabaseKind kind();

    /** The names by which drivers call the database, in lower case. */
    Set<String> products();

    /** The unit of the timeouts in this URL. Empty if the URL is of another database, or has no such limits. */
    Optional<Duration> timeoutUnit(String jdbcUrl);

    /** The class name of the driver's {@code XADataSource} for this URL. Empty if the URL is of another driver. */
    Optional<String> xaDataSource(String jdbcUrl);

    /** If this URL's database may vanish with its last connection, returns a sentence about that and the remedy. */
    Optional<String> mayVanish(String jdbcUrl);

    /**
     * Checks that acknowledged commits are durable. Returns the risks that only the server's administrator can remove.
     *
     * @param database the name of the database in messages
     * @throws ConfigurationException if a setting of the URL or the account lets a crash lose commits
     */
    List<CommitRisk> checkDurability(Statements sql, String database) throws SQLException;

    /**
     * Reads how this server, with the settings of this connection, differs from an ordinary one.
     *
     * @throws ConfigurationException if Coordkit cannot keep its promises on such a server
     */
    ServerTraits traits(Statements sql) throws SQLException;

    /** Whether, in auto-commit mode, this driver may run each statement of one text in a transaction of its own. */
    boolean mayCommitBetweenStatements(Connection connection);

    /** The text by which the server describes itself. */
    String serverVersion(Statements sql) throws SQLException;

    /** The largest value that a statement can write. */
    SizeLimit largestValue(Statements sql) throws SQLException;

    /** A limit, and what sets it, for messages. */
    record SizeLimit(long bytes, String name) {}

    /** How long this connection waits for a locked row. Empty if the database's default is short anyway. */
    Optional<LockWait> lockWait(Statements sql) throws SQLException;

    /**
     * The limit for the wait for a locked row.
     *
     * @param seconds 0 if there is no limit
     * @param remedy the parameter of the URL that sets a short limit
     */
    record LockWait(int seconds, String remedy) {}

    /** Whether a rollback can damage a row for which another transaction waits. */
    boolean damagesAwaitedRows();

    /**
     * Whether an insert keeps the gap around its row locked, if it has waited for an equal row that was rolled back. Other
     * inserts into that gap then wait until its transaction ends.
     */
    boolean locksGapAfterWait();

    /** Whether the connection's queries show rows that are not committed. */
    boolean readsUncommitted(Connection connection) throws SQLException;

    /** Returns a text that is equal for connections on which a qualified name means the same table now. */
    String identity(Statements sql) throws SQLException;

    /** The {@link #identity} as an SQL expression. Empty if the database has no {@link #updateAndCommit}. */
    Optional<String> identityExpression();

    /**
     * An expression for a text of at most 36 characters that a failover changes, and a restart does not. It may be NULL
     * on a replica. Empty if the database has no failover. Use it only in queries: a replica that repeats a write would
     * get its own value.
     */
    Optional<String> primaryExpression();

    /** The query whether any session holds the lock that its argument names. Empty if there are no named locks. */
    Optional<String> namedLockQuery();

    /** Whether the database rejects writes, as a replica does. */
    boolean isReadOnly(Statements sql) throws SQLException;

    /** Whether the connection's account may write to the table now. Locks and changes no row. */
    boolean acceptsWrites(Statements sql, QualifiedTable table) throws SQLException;

    /** Whether no write returns rows, and {@code executeUpdate} takes one round trip less than {@code execute}. */
    boolean prefersExecuteUpdate();

    /** Ends the transaction that may be open on a connection without auto-commit. Commits none of its writes. */
    void endAbandonedTransaction(Connection connection) throws SQLException;

    // Failures and timeouts

    /** Returns the meaning of this database's own codes. Empty for all other failures, also of other databases. */
    Optional<SqlFailureKind> classify(SQLException failure);

    /** The name of the server's timeout that has ended the session with this failure. */
    Optional<String> exceededLimit(SQLException failure);

    /**
     * Gives a conflict the standard SQL state and a remedy, if this database reports it as a general error. Frameworks
     * retry a transaction only after that state. Returns all other failures unchanged.
     *
     * @param call names the call in the application's transaction, at the beginning of the message
     */
    SQLException asStandardConflict(String call, SQLException failure);

    /** Whether this failure of this database has rolled back the whole transaction, and not only its statement. */
    boolean hasRolledBack(SQLException failure, Statements sql);

    /**
     * Ends what the connection is running on the server. Called on another thread, and may block.
     *
     * @param statement null during a commit
     */
    void cancel(Connection connection, @Nullable Statement statement) throws SQLException;

    /**
     * Whether a commit may be ended on the server. False if that can make it visible before a replica has it, and
     * {@link #onceReplicated} cannot wait for the replica afterwards.
     */
    boolean mayCancelCommit();

    /** Makes the server itself end a write's wait for a locked row. Needed only without {@link #mayCancelCommit}. */
    String withLockWait(String write, long mostSeconds);

    /**
     * Returns a call that ends the connection's statement on the server, after the driver has stopped waiting and closed
     * the connection. Empty if the driver cannot do that.
     */
    Optional<LateCancel> cancelAfterLoss(Connection connection) throws SQLException;

    /** Ends the statement of a lost connection. */
    @FunctionalInterface
    interface LateCancel {
        /** Gets another connection to the database, and the time for which the statement has run at least. */
        void run(Statements other, Duration age) throws SQLException;
    }

    /** Whether a commit that reported success has really been confirmed. Its warnings may say otherwise. */
    boolean isConfirmed(Statements.Call<@Nullable SQLWarning> warnings) throws SQLException;

    /** Limits the wait for a locked row. MySQL and MariaDB count whole seconds, and wait at least one. */
    StatementSetting limitLockWait(Duration limit);

    /** Makes the server roll back a transaction that sends no statement for that long, in whole seconds. */
    StatementSetting limitSilence(Duration limit);

    /**
     * Reads the connection's role. Returns a setting that returns to this role until the transaction ends, after the
     * application's code has changed it for that transaction.
     */
    StatementSetting currentRole(Statements sql) throws SQLException;

    // Statements

    /** An expression for the current time by the database's clock, in milliseconds since 1970 UTC. */
    String nowMillis();

    /** As {@link #nowMillis}, for a transaction whose earlier statements may have read the clock. */
    String nowMillisAfterWork();

    /** An expression for a text without the matches of a regular expression, which is the next argument. */
    String withoutMatches(String text);

    /** The end of a locking query that skips locked rows. Empty if the database cannot do that. */
    String skipLocked();

    /**
     * Returns the first word of a statement, such as {@code INSERT}, so that the statement fails if another session locks
     * the whole table for longer than this. Counts whole seconds, and at least one. Only for servers whose dumps lock tables.
     */
    String waitingForTable(String verb, Duration limit);

    /** Follows an insert if a duplicate key would end its transaction. The insert then writes no row instead. */
    String unlessDuplicate();

    /**
     * Follows the condition of a query, which then ends only when the matching rows would survive a failover. Its result
     * has no meaning. Empty if the database never shows rows earlier.
     */
    String onceReplicated();

    /**
     * Inserts a row. If its key exists, increases the counter of the existing row instead. Either way, the row stays
     * locked until the transaction ends.
     *
     * @param key the values of the key
     * @param arguments all arguments of the insert
     * @return true if the row is new; after false, its counter tells
     */
    boolean insertOrCount(Statements sql, CountedRows rows, List<?> key, List<?> arguments) throws SQLException;

    /** Whether an update can end in {@code RETURNING} and a list of columns, and then works as a query. */
    boolean returnsUpdatedRows();

    /** The JDBC type for a text that is compared with a column of any type. */
    int openType();

    /** Deletes at most {@code limit} of these rows, and delays no work on other rows. */
    int deleteSome(Statements sql, OldRows rows, int limit) throws SQLException;

    /** The statement for {@link DatabaseKind#deleteSome}, which knows no key. */
    String deleteSomeWithoutKey(String table, String condition);

    // Statements of the application inside Coordkit's transactions

    /** Whether a qualified name can reach a table in another database of the server. */
    boolean hasDatabasesAsSchemas();

    /** The syntax with the database's default settings. */
    SqlSyntax syntax();

    /** The syntax with this session's settings. These only decide what a backslash in quotes means. */
    SqlSyntax syntax(Statements sql) throws SQLException;

    /**
     * Matches the beginning of each statement that ends its transaction. Statements are in upper case, with single spaces
     * and without comments. A quoted part is {@code ''}, or {@code 'WORD'} if it is a single word.
     */
    Pattern endingStatements();

    /** Matches the beginning of further statements that never end it. Queries and writes of rows need not match. */
    Pattern harmlessStatements();

    /** Whether a deadlock or a statement such as DDL can end a transaction, so that the next statement begins another. */
    boolean endsTransactionsImplicitly();

    /**
     * Remembers the open transaction, and returns a call that tells whether the same transaction is still open.
     *
     * @param name an identifier that no other running watch of this transaction has
     */
    Statements.Call<Boolean> watchTransaction(Statements sql, String name) throws SQLException;

    /** Throws the reason if the database would roll back the open transaction at its commit. */
    void requireCommittable(Statements sql) throws SQLException;

    /** Whether a commit might roll back the open transaction, and still report success. Takes no round trip. */
    boolean mayRollBackSilently(Connection connection);

    /** Whether this failure of a commit proves that the transaction was rolled back. */
    boolean isRefusedCommit(SQLException failure);

    /** Empty if the database cannot take an update and a commit that depends on it in one round trip. */
    Optional<UpdateAndCommit> updateAndCommit();

    /** Runs an update, and commits the open transaction if the row was written. */
    @FunctionalInterface
    interface UpdateAndCommit {
        /** Returns whether the row was written. After false or a failure, the caller must roll back. */
        boolean run(Statements sql, RowUpdate update) throws SQLException;
    }

    // Tables

    /** Returns the name in quotes, so that it can contain any character. */
    String quote(String name);

    /** The schemas in which this connection looks for a table, in order. It creates tables in the first one. */
    List<String> searchPath(Statements sql) throws SQLException;

    /** What the user must do if {@link #searchPath} is empty, in a sentence. */
    String noSchemaRemedy();

    /** Each column's definition, such as {@code bigint NOT NULL}, by its name in lower case. Empty without a table. */
    Map<String, String> columns(Statements sql, QualifiedTable table) throws SQLException;

    /**
     * Whether only a plain read starts a transaction's snapshot. Applications can then lock rows first, and read the
     * latest data. So Coordkit must make no plain read before them, not even of the information schema.
     */
    boolean startsSnapshotAtFirstRead();

    /** The statement that commits, and continues in a new transaction with the same isolation level. */
    String commitAndChain();

    /** One entry for each column of each unique key. The name of the primary key begins with {@code PRIMARY}. */
    List<KeyColumn> uniqueKeys(Statements sql, QualifiedTable table) throws SQLException;

    /** A column of a key. Its name has a remark if the key covers only a part of the column. */
    record KeyColumn(String key, String column) {
        /** Returns the name of a key that has exactly these columns, which are given in lower case. */
        public static Optional<String> keyOf(List<KeyColumn> keys, Set<String> columns) {
            return keys.stream()
                    .map(KeyColumn::key)
                    .filter(key -> keys.stream()
                            .filter(each -> each.key().equals(key))
                            .map(each -> each.column().toLowerCase(Locale.ROOT))
                            .collect(Collectors.toSet())
                            .equals(columns))
                    .findFirst();
        }
    }

    /** The names of the table's indexes. */
    List<String> indexes(Statements sql, QualifiedTable table) throws SQLException;

    boolean isView(Statements sql, QualifiedTable table) throws SQLException;

    /** Returns a way in which the table is stored that could lose rows. */
    Optional<UnsafeStorage> unsafeStorage(Statements sql, QualifiedTable table) throws SQLException;

    /** A fault, and the change that corrects it, without {@code ALTER TABLE}. */
    record UnsafeStorage(String fault, String change) {}

    /** Runs statements that create tables or indexes unless they exist. Other processes may run the same ones. */
    void define(Statements sql, List<String> statements) throws SQLException;

    /** Whether a table that another connection is creating can be seen before its keys exist. */
    boolean showsUnfinishedTables();

    /** The definition of a table whose only column numbers its rows from {@code first}, as it follows the table's name. */
    String numberedRows(String column, long first);

    /** Adds a row to such a table, and returns its number. Empty if the insert shows that the table has a greater one. */
    Optional<Long> insertNumbered(Statements sql, QualifiedTable table, String column) throws SQLException;

    /**
     * Lets such a table number its further rows above {@code last}, also while others insert rows. Call it in a
     * transaction of its own. It may fail with a duplicate key if the table has already reached that number.
     */
    void skipNumbers(Statements sql, QualifiedTable table, String column, long last) throws SQLException;

    /**
     * Reads the counter that numbers a column, and writes nothing. Empty if there is none, or if the database itself keeps
     * it ascending and ahead of all rows.
     */
    Optional<ColumnSequence> sequence(Statements sql, QualifiedTable table, String column) throws SQLException;

    /** The statements that make these changes, for messages. The three methods below return such changes. */
    String alterTable(String table, List<String> changes);

    String alterColumn(String column, String definition);

    /** Adds columns, each given as a name with its definition. */
    String addColumns(List<String> columns);

    /** Drops the primary key that has this name in {@link #uniqueKeys}. */
    String dropPrimaryKey(String key);

    /**
     * Runs an {@code ALTER TABLE} that adds columns, or a {@code CREATE INDEX}, in one atomic step. Waits at most 1 s
     * for other transactions.
     *
     * @throws SQLException also if the database cannot do that safely; the message then says what to do
     */
    void alterInPlace(Statements sql, String alter) throws SQLException;
}
