package io.coordkit.lock.sql;

import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.source.DriverLogin;
import io.coordkit.jdbc.internal.source.OwnPool;
import io.coordkit.jdbc.internal.source.UrlSource;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.lock.spi.Answer;
import io.coordkit.sql.JdbcUrl;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;

/**
 * What the lock requests of one client share: the connections, threads and statements for one database. Thread-safe.
 */
final class SqlDatabase implements AutoCloseable {
    /** How many connections are in use at the same time, at most: 2 for renewals, one for notifications, 5 for all else. */
    static final int MAX_CONNECTIONS = 8;

    /** Shorter than the time for an answer, so that the pool can report why there is no connection. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration SOCKET_TIMEOUT = Duration.ofSeconds(10);
    private static final StatementTimeouts LIMITS = StatementTimeouts.atMost(SqlLockCalls.ANSWER_TIMEOUT);
    private static final String NAME = "coordkit-lock-sql";
    private static final String LABEL = "Lock database";

    private final String label;
    private final LockRows rows;
    private final SqlExecutor statements;
    private final SqlExecutor renewing;
    private final SqlLockCalls calls;
    private final SqlRenewals renewals;
    private final SqlWakeups waiters;
    private final LockRowPurge rowPurge;
    private final Runnable onClose;

    private SqlDatabase(SqlClient client, LockRows rows, String label, Runnable onClose) {
        this.label = label;
        this.rows = rows;
        this.statements = client.sqlExecutor(ConnectionUse.STATEMENTS, LIMITS);
        this.renewing = client.sqlExecutor(ConnectionUse.RENEWALS, LIMITS);
        this.calls = new SqlLockCalls(client.executor(NAME, MAX_CONNECTIONS - 3), label, SqlFailureKind::isContention);
        this.renewals = new SqlRenewals(
                rows,
                renewing,
                new SqlLockCalls(client.executor(NAME + "-renewals", 1), label, SqlFailureKind::isContention),
                new SqlLockCalls(client.executor(NAME + "-locked-rows", 1), label, SqlFailureKind.CONFLICT::equals));
        this.waiters = new SqlWakeups(this, rows, client);
        this.rowPurge = new LockRowPurge(this, rows.old(), client.threads());
        this.onClose = onClose;
    }

    /**
     * Checks the database, and creates the lock table if it is missing.
     *
     * @param onClose closes what was opened only for this object
     * @throws io.coordkit.ConfigurationException if the database is unsuitable; the message says what to do
     * @throws io.coordkit.BackendUnreachableException if the database does not answer
     */
    static SqlDatabase open(DataSource source, Optional<String> schema, Runnable onClose) {
        return open(source, schema, PartContext.alone(), LABEL, onClose);
    }

    static SqlDatabase open(DataSource source, Optional<String> schema, PartContext context) {
        return open(source, schema, context, LABEL, () -> {});
    }

    /** As {@link #open}, with a connection pool of its own. */
    static SqlDatabase connect(String url, DriverLogin login, Optional<String> schema) {
        return connect(url, login, schema, PartContext.alone());
    }

    static SqlDatabase connect(String url, DriverLogin login, Optional<String> schema, PartContext context) {
        String label = LABEL + " " + JdbcUrl.place(url);
        UrlSource source = new UrlSource(
                context.isReadOnly() ? UrlSource.existing(url) : url, login, CONNECT_TIMEOUT, SOCKET_TIMEOUT);
        OwnPool pool = OwnPool.open(source, NAME, MAX_CONNECTIONS, CONNECT_TIMEOUT, label);
        try {
            return open(pool, schema, context, label, pool::close);
        } catch (Throwable e) {
            pool.close();
            throw e;
        }
    }

    private static SqlDatabase open(
            DataSource source, Optional<String> schema, PartContext context, String label, Runnable onClose) {
        SqlClient client = new SqlClient(source, label, context);
        LockRows rows = context.isReadOnly()
                ? client.inspect(schema, LockRows::prepare)
                : client.start(schema, LockRows::prepare);
        SqlDatabase database = new SqlDatabase(client, rows, label, onClose);
        database.renewing.reserve(); // first, because renewals keep a connection of any pool, and that one must count
        database.statements.reserve();
        return database;
    }

    /** The name of the database, as the beginning of messages. */
    String label() {
        return label;
    }

    LockRows rows() {
        return rows;
    }

    SqlRenewals renewals() {
        return renewals;
    }

    SqlWakeups waiters() {
        return waiters;
    }

    LockRowPurge rowPurge() {
        return rowPurge;
    }

    /** Runs work on another thread; see {@link SqlLockCalls#call}. */
    <T> CompletableFuture<T> call(SqlExecutor.Work<T> work) {
        return calls.call(statements, work);
    }

    /** As {@link #call}, but the work gets a connection whenever renewals would. */
    <T> CompletableFuture<T> callAsRenewal(SqlExecutor.Work<T> work) {
        return calls.call(renewing, work);
    }

    /** Takes the lock if it is free. Renewals may keep the connection, so that they have one from the beginning. */
    Answer request(SqlSession session, SqlRequest request, boolean waits) throws SQLException {
        Answer answer = rows.request(session, request, waits);
        if (answer instanceof Answer.Granted) {
            renewing.keep(session);
            rowPurge.granted(System.nanoTime());
        }
        return answer;
    }

    @Override
    public void close() {
        rowPurge.stop();
        waiters.close();
        renewals.close();
        calls.close();
        renewing.release();
        statements.release();
        onClose.run();
    }
}
