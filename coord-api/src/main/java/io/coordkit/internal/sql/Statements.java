package io.coordkit.internal.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs Coordkit's own statements on one connection. Each argument fills one question mark, and a collection fills one
 * for each of its elements. Not thread-safe.
 */
public class Statements {
    private final Connection connection;
    private final Dialect dialect;

    /** The setting that is sent before each statement, with its semicolon; usually empty. */
    private String prefix = "";

    public Statements(Connection connection, Dialect dialect) {
        this.connection = connection;
        this.dialect = dialect;
    }

    /** Finds out the dialect, and throws a {@link io.coordkit.ConfigurationException} if there is none. */
    public static Statements on(Connection connection) throws SQLException {
        return new Statements(connection, Dialect.of(connection));
    }

    /** Reads the current row of a result. */
    @FunctionalInterface
    public interface Row<T> {
        T read(ResultSet row) throws SQLException;
    }

    /** Uses the database. */
    @FunctionalInterface
    public interface Call<T extends @Nullable Object> {
        T run() throws SQLException;
    }

    /** Returns a question mark for each value, separated by commas. */
    public static String marks(Collection<?> values) {
        return String.join(", ", Collections.nCopies(values.size(), "?"));
    }

    public final Connection connection() {
        return connection;
    }

    public final Dialect dialect() {
        return dialect;
    }

    /** Runs a statement that has no arguments, and ignores its result. */
    public final void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            Text text = textOf(sql);
            run(statement, () -> send(text, () -> statement.execute(text.sql())));
        }
    }

    /** Runs statements that are separated by semicolons and end with a commit, and ignores their results. */
    final void executeWithCommit(String sql, @Nullable Object... arguments) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(prefix + sql)) {
            statement.setQueryTimeout(0); // the pool's default for queries does not apply to other commits either
            bind(statement, arguments);
            run(statement, statement::execute);
        }
    }

    /** Runs a statement, and returns the number of rows that it has written. */
    public final int update(String sql, @Nullable Object... arguments) throws SQLException {
        Text text = textOf(forWrite(sql));
        try (PreparedStatement statement = connection.prepareStatement(text.sql())) {
            bind(statement, arguments);
            return run(
                    statement,
                    () -> prefix.isEmpty()
                            ? statement.executeUpdate()
                            : afterPrefix(text, statement).getUpdateCount());
        }
    }

    /**
     * Runs a statement once for each list of arguments, as one batch. Call this inside a transaction.
     *
     * @return the numbers of written rows, or {@link Statement#SUCCESS_NO_INFO} if the driver does not report them
     */
    public final int[] updateEach(String sql, List<? extends List<?>> arguments) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (List<?> each : arguments) {
                bind(statement, each);
                statement.addBatch();
            }
            return run(statement, statement::executeBatch);
        }
    }

    /** Runs a statement, and returns whether the driver reports one written row and no generated key. */
    final boolean writesOneWithoutKey(String sql, @Nullable Object... arguments) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement(forWrite(sql), Statement.RETURN_GENERATED_KEYS)) {
            bind(statement, arguments);
            return run(statement, statement::executeUpdate) == 1
                    && read(statement.getGeneratedKeys(), row -> true).isEmpty();
        }
    }

    /**
     * Runs a statement, and returns the value that the driver reports for the column. Empty if no row was written. A
     * setting that ends with its transaction does not apply.
     */
    public final Optional<Long> updateReturning(String column, String sql, @Nullable Object... arguments)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(forWrite(sql), new String[] {column})) {
            bind(statement, arguments);
            run(statement, statement::executeUpdate);
            return read(statement.getGeneratedKeys(), row -> row.getLong(1)).stream()
                    .findFirst();
        }
    }

    /** Runs a query, and returns all its rows. */
    public final <T> List<T> list(Row<T> reader, String sql, @Nullable Object... arguments) throws SQLException {
        Text text = textOf(sql);
        try (PreparedStatement statement = connection.prepareStatement(text.sql())) {
            statement.setMaxRows(0); // Connector/J takes a default from the option maxRows
            bind(statement, arguments);
            return read(
                    query(
                            statement,
                            () -> prefix.isEmpty()
                                    ? statement.executeQuery()
                                    : afterPrefix(text, statement).getResultSet()),
                    reader);
        }
    }

    /** Runs a query, and returns its first row. Empty if there is none. */
    public final <T> Optional<T> first(Row<T> reader, String sql, @Nullable Object... arguments) throws SQLException {
        return list(reader, sql, arguments).stream().findFirst();
    }

    /** Runs a query that always has a row, and returns that row. */
    public final <T> T one(Row<T> reader, String sql, @Nullable Object... arguments) throws SQLException {
        return list(reader, sql, arguments).get(0);
    }

    /**
     * Runs statements with a setting, and then restores the earlier value. In auto-commit mode, a setting that ends with
     * its transaction travels with each statement. So it takes no round trip of its own, and no transaction stays open
     * if this process freezes.
     */
    public final <T> T with(StatementSetting setting, Call<T> statements) throws SQLException {
        if (setting.equals(StatementSetting.NONE) || (setting.reset().isEmpty() && connection.getAutoCommit())) {
            return sendingFirst(setting, statements);
        }
        execute(setting.set());
        try {
            return statements.run();
        } finally {
            reset(setting);
        }
    }

    /**
     * Sends a setting that ends with its transaction before each of these statements, in the same round trip.
     *
     * <p>In auto-commit mode, the two share an implicit transaction, unless the driver {@linkplain
     * Dialect#mayCommitBetweenStatements separates them}. Then the text also gets {@code BEGIN} and {@code COMMIT}. The
     * commit travels with the statement, so a process that freezes still holds no row lock.
     */
    public final <T> T sendingFirst(StatementSetting setting, Call<T> statements) throws SQLException {
        String outer = prefix;
        prefix = setting.equals(StatementSetting.NONE) ? outer : setting.set() + "; ";
        try {
            return statements.run();
        } finally {
            prefix = outer;
        }
    }

    /** Restores the value that a setting has replaced. */
    public final void reset(StatementSetting setting) {
        try {
            if (!setting.reset().isEmpty()) {
                execute(setting.reset());
            }
        } catch (SQLException | RuntimeException e) { // drivers throw both for a lost connection
            notRestored(e);
        }
    }

    /** Makes the driver's call that runs a statement. A subclass can watch the call. */
    protected <T> T run(@Nullable Statement statement, Call<T> call) throws SQLException {
        return call.run();
    }

    /** Returns the text to send for a write. A subclass can add a timeout. */
    protected String forWrite(String sql) {
        return sql;
    }

    /** As {@link #run}, for a query. */
    protected <T> T query(Statement statement, Call<T> call) throws SQLException {
        return run(statement, call);
    }

    /** Called if a setting stays on the connection. Usually the connection is lost then. */
    protected void notRestored(Exception failure) {}

    /** Whether the next statement is known to run outside any transaction. */
    protected boolean commitsEachStatement() {
        return false;
    }

    /** A statement with its prefix, and whether {@code BEGIN} and {@code COMMIT} enclose them. */
    private record Text(String sql, boolean isEnclosed) {}

    private Text textOf(String sql) {
        return !prefix.isEmpty() && commitsEachStatement() && dialect.mayCommitBetweenStatements(connection)
                ? new Text("BEGIN; " + prefix + sql + "\n; COMMIT", true)
                : new Text(prefix + sql, false);
    }

    private Statement afterPrefix(Text text, PreparedStatement statement) throws SQLException {
        var _ = send(text, statement::execute);
        if (text.isEnclosed()) {
            statement.getMoreResults();
        }
        statement.getMoreResults();
        return statement;
    }

    /** After a failure, the server skips the {@code COMMIT} of an enclosed statement, so it needs a rollback. */
    private <T> T send(Text text, Call<T> call) throws SQLException {
        try {
            return call.run();
        } catch (SQLException | RuntimeException e) {
            if (text.isEnclosed()) {
                try (Statement rollback = connection.createStatement()) {
                    rollback.execute("ROLLBACK");
                } catch (SQLException | RuntimeException lost) {
                    notRestored(lost);
                }
            }
            throw e;
        }
    }

    protected static void bind(PreparedStatement statement, @Nullable Object... arguments) throws SQLException {
        int index = 1;
        for (Object argument : arguments) {
            if (argument instanceof Collection<?> values) {
                for (Object value : values) {
                    statement.setObject(index++, value);
                }
            } else {
                statement.setObject(index++, argument);
            }
        }
    }

    protected static <T> List<T> read(ResultSet rows, Row<T> reader) throws SQLException {
        try (rows) {
            List<T> all = new ArrayList<>();
            while (rows.next()) {
                all.add(reader.read(rows));
            }
            return all;
        }
    }
}
