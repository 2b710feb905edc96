package io.coordkit.jdbc.internal.xa;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.RowUpdate;
import io.coordkit.jdbc.internal.timeout.LimitedStatements;
import io.coordkit.jdbc.internal.timeout.StatementWatchdog;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/**
 * One XA connection. It is in auto-commit mode while it has no branch. Statements that run through this class are ended
 * on the server if they take too long. Not thread-safe, except for {@link #abort} and {@link #close}.
 */
public final class XaSession extends LimitedStatements implements AutoCloseable {
    private static final int VALIDATION_SECONDS = 2;

    private final XAConnection physical;
    private final XAResource xa;
    private final StatementWatchdog watchdog;
    private final int answerMillis;
    private final boolean sourceHasLimit;
    /** The few statements that run in most branches. Connector/J takes about as long to prepare one as to run it. */
    private final Map<String, PreparedStatement> kept = new HashMap<>();

    private volatile boolean isBroken;
    private volatile boolean runsBranches = true;

    private XaSession(
            XAConnection physical,
            Connection connection,
            Duration limit,
            boolean sourceHasLimit,
            StatementWatchdog watchdog)
            throws SQLException {
        super(connection, Dialect.of(connection), limit);
        this.physical = physical;
        this.xa = physical.getXAResource();
        this.watchdog = watchdog;
        this.answerMillis = Math.toIntExact(limit.toMillis());
        this.sourceHasLimit = sourceHasLimit;
    }

    /**
     * Opens a connection. This may block without limit.
     *
     * @param answerLimit how long the connection waits for an answer, unless its data source sets a limit
     */
    static XaSession open(XADataSource source, Duration answerLimit, StatementWatchdog watchdog) throws SQLException {
        XAConnection physical = source.getXAConnection();
        try {
            Connection connection = physical.getConnection();
            Optional<HikariSettings> pool = FreshXaSource.poolOf(source);
            if (pool.isPresent()) {
                pool.get().prepare(connection);
            }
            int ofSource = connection.getNetworkTimeout();
            if (ofSource == 0) {
                connection.setNetworkTimeout(Runnable::run, Math.toIntExact(answerLimit.toMillis()));
            }
            Duration limit = ofSource == 0 ? answerLimit : Duration.ofMillis(ofSource);
            XaSession session = new XaSession(physical, connection, limit, ofSource != 0, watchdog);
            if (!connection.getAutoCommit()) {
                session.dialect().endAbandonedTransaction(connection); // switching auto-commit on would commit it
                connection.setAutoCommit(true);
            }
            return session;
        } catch (SQLException | RuntimeException e) {
            physical.close();
            throw e;
        }
    }

    public XAResource xa() {
        return xa;
    }

    /** Declares that this connection runs no branches, so that each statement commits by itself. */
    void runsNoBranches() {
        runsBranches = false;
    }

    @Override
    protected boolean mayBeOutsideTransaction() {
        return !runsBranches;
    }

    /** Whether the data source itself limits the wait for an answer. */
    boolean sourceHasLimit() {
        return sourceHasLimit;
    }

    /**
     * Makes a call of the driver that may commit, such as an XA prepare, with the timeout of a statement.
     *
     * @throws java.sql.SQLTimeoutException if the call was cancelled. Its result is then unknown
     */
    public <T> T commitBy(Call<T> call) throws SQLException {
        connection().clearWarnings();
        return run(null, call);
    }

    /** As {@link RowUpdate#run}, and keeps the statement prepared until the connection is closed. */
    public boolean runKept(RowUpdate update) throws SQLException {
        PreparedStatement statement = kept(update.statement());
        bind(statement, update.arguments());
        return run(statement, statement::executeUpdate) == 1;
    }

    /** Returns the only value of a query, and keeps the statement prepared until the connection is closed. */
    public String readKept(String query) throws SQLException {
        PreparedStatement statement = kept(query);
        return read(query(statement, statement::executeQuery), row -> row.getString(1))
                .getFirst();
    }

    private PreparedStatement kept(String sql) throws SQLException {
        PreparedStatement statement = kept.get(sql);
        if (statement == null) {
            statement = connection().prepareStatement(sql);
            kept.put(sql, statement);
        }
        return statement;
    }

    /** Calls of the driver. */
    @FunctionalInterface
    public interface Calls {
        void run() throws XAException, SQLException;
    }

    /** A call of the driver that has a result. */
    @FunctionalInterface
    public interface XaCall<T> {
        T run() throws XAException, SQLException;
    }

    /**
     * Makes an XA call that {@link #unlessAbandoned} can end. There is no statement to cancel, so the connection is closed
     * if the call does not return within a further second.
     */
    public <T> T watched(XaCall<T> call) throws XAException, SQLException {
        try {
            return run(null, () -> {
                try {
                    return call.run();
                } catch (XAException e) {
                    throw new SQLException(e);
                }
            });
        } catch (SQLException e) {
            if (e.getCause() instanceof XAException answer) {
                throw answer;
            }
            throw e;
        }
    }

    /** Makes calls that wait at most this long for each answer. If they fail, close the connection. */
    public void within(Duration limit, Calls calls) throws XAException, SQLException {
        connection().setNetworkTimeout(Runnable::run, (int) Math.min(answerMillis, limit.toMillis() + 1));
        calls.run();
        connection().setNetworkTimeout(Runnable::run, answerMillis);
    }

    /** Switches the limit for an answer off or on again, unless the data source has set it. Takes no round trip. */
    public void limitAnswers(boolean isLimited) throws SQLException {
        if (!sourceHasLimit) {
            connection().setNetworkTimeout(Runnable::run, isLimited ? answerMillis : 0);
        }
    }

    /**
     * Makes calls whose statements are cancelled when the condition holds, which is polled every 100 ms. A cancelled
     * statement always fails, with an unknown result. Close the connection then, so that a late cancel hits nothing else.
     */
    public void unlessAbandoned(BooleanSupplier isAbandoned, Calls calls) throws XAException, SQLException {
        abandonIf(isAbandoned);
        try {
            calls.run();
        } finally {
            abandonIf(() -> false);
        }
    }

    @Override
    protected <T> T run(@Nullable Statement statement, Call<T> call) throws SQLException {
        watchdog.watch(this);
        try {
            return super.run(statement, call);
        } finally {
            watchdog.forget(this);
        }
    }

    @Override
    protected void notRestored(Exception failure) {
        isBroken = true;
    }

    /** Whether a setting could not be restored, so that the connection must not be used again. */
    boolean isBroken() {
        return isBroken;
    }

    /** Whether the connection can be used again. Takes a round trip. */
    public boolean isValid() {
        try {
            return !isBroken && connection().isValid(VALIDATION_SECONDS);
        } catch (SQLException | RuntimeException e) { // drivers throw both for a lost connection
            return false;
        }
    }

    /** Closes the connection at once, even if a statement is running. H2 cannot do that, and waits for the statement. */
    public void abort() {
        try {
            connection().abort(Runnable::run);
        } catch (SQLException e) {
            // It is closed in any case.
        }
        close();
    }

    @Override
    public void close() {
        try {
            physical.close();
        } catch (SQLException | RuntimeException e) {
            // The connection is not used again.
        }
    }
}
