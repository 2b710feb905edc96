package io.coordkit.jdbc.internal;

import io.coordkit.CoordException;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.hook.HookRunner;
import io.coordkit.internal.sql.CommitRisk;
import io.coordkit.internal.sql.DatabaseStartFailure;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.jdbc.internal.choice.Choice;
import io.coordkit.jdbc.internal.choice.ConnectionRule;
import io.coordkit.jdbc.internal.choice.Fact;
import io.coordkit.jdbc.internal.choice.Facts;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.pool.KnownPool;
import io.coordkit.jdbc.internal.pool.NoConnectionException;
import io.coordkit.jdbc.internal.source.EmbeddedFiles;
import io.coordkit.jdbc.internal.source.OwnSource;
import io.coordkit.jdbc.internal.source.UnsupportedSetups;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.sql.JdbcUrl;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Executor;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The way of one component of Coordkit to its database. The component calls {@link #start} once, and then runs its work
 * in one or more {@link SqlExecutor}s.
 *
 * <p><b>Promised.</b> A connection may come in any state. It is borrowed on a thread of this client, so it belongs to no
 * transaction or tenant of a caller. What its last user has left uncommitted is rolled back. It goes back as it came,
 * or is dropped if it is bad. Statements have a timeout on the server. Tables are named with their schema.
 *
 * <p>Create the client on the thread that opens the component. Its threads end by themselves, so there is nothing to
 * close except the reserved connections. Thread-safe.
 */
public final class SqlClient {
    private static final Logger log = LoggerFactory.getLogger(SqlClient.class);
    private static final SqlRetryPolicy AT_START =
            new SqlRetryPolicy(Duration.ofSeconds(2), 1, SqlClient::isWorthAnotherStart);

    private final DataSource source;
    private final ConnectionBorrower connections;
    private final String database;
    private final SameDatabase sameDatabase;
    private final PartContext part;
    private volatile List<CommitRisk> risks = List.of();

    /**
     * Does not connect yet.
     *
     * @param source the application's, an {@code OwnPool} or a {@code UrlSource}; this client never closes it
     * @param database the beginning of messages, for example {@code The database of the transaction log}
     */
    public SqlClient(DataSource source, String database) {
        this(source, database, PartContext.alone());
    }

    /** For a component that may belong to a described service. */
    public SqlClient(DataSource source, String database, PartContext context) {
        this.source = source;
        this.connections = new ConnectionBorrower(JoiningSource.poolOf(source), context);
        this.database = database;
        this.part = context.orNamed(database.replaceFirst(" jdbc:.*", "").toLowerCase(Locale.ROOT));
        this.sameDatabase = new SameDatabase(sqlExecutor(ConnectionUse.STATEMENTS, StatementTimeouts.MINUTE));
    }

    /** Finds, creates or checks a component's tables. It may run several times. */
    @FunctionalInterface
    public interface Start<T> {
        T run(SqlSession session, TableCatalog tables) throws SQLException;
    }

    /**
     * Checks that the database keeps its commits, prepares the tables, and logs their qualified names.
     *
     * @param schema the user's setting; see {@link TableCatalog#of}
     * @throws io.coordkit.ConfigurationException if the database is unsuitable; the message says what to do
     * @throws io.coordkit.BackendUnreachableException if the database does not answer
     */
    public <T> T start(Optional<String> schema, Start<T> start) {
        try {
            return AT_START.run(attempt -> {
                Runnable resume = connections.pause();
                try (SqlSession session = sqlExecutor(ConnectionUse.STATEMENTS, StatementTimeouts.MINUTE)
                        .holdBriefly()) {
                    return start(session, schema, start);
                } finally {
                    resume.run();
                }
            });
        } catch (SQLException e) {
            throw DatabaseStartFailure.of(database, e);
        } catch (RuntimeException e) {
            throw DatabaseStartFailure.ofUnchecked(database, e);
        }
    }

    /** As {@link #start}, for an operator's tool. Creates nothing, and accepts every database that has the tables. */
    public <T> T inspect(Optional<String> schema, Start<T> start) {

        try {
            return AT_START.run(attempt -> sqlExecutor(ConnectionUse.STATEMENTS, StatementTimeouts.MINUTE)
                    .once(session ->
                            start.run(session, TableCatalog.of(session, schema).inspected(part.isCheck()))));
        } catch (SQLException e) {
            throw DatabaseStartFailure.of(database, e);
        }
    }

    private <T> T start(SqlSession session, Optional<String> schema, Start<T> start) throws SQLException {
        return SqlExecutor.run(session, same -> {
            String url = String.valueOf(session.connection().getMetaData().getURL());
            sameDatabase.add(url);
            String location = JdbcUrl.place(url);
            UnsupportedSetups.check(session, location);
            risks = session.dialect().checkDurability(session, location);
            rejectRisks(false);
            CommitRisk.warn(risks, this::warnOnce);
            Optional<String> chosen = schema.isPresent() ? schema : lostSchema(session);
            TableCatalog tables = chosen.isPresent()
                    ? TableCatalog.of(session, chosen)
                    : TableCatalog.onPath(session.dialect(), part.searchPath(source(), session));
            T result = start.run(session, tables);
            part.usesTables(url, tables.names());
            return result;
        });
    }

    /**
     * Call this after {@link #start}, if the database stores the decisions of two-phase commit.
     *
     * @throws io.coordkit.ConfigurationException if a failure of its machine can lose them
     */
    public void requireDurableForTwoPhase() {
        rejectRisks(true);
    }

    private void rejectRisks(boolean isTwoPhase) {
        if (part.requiresDurable()) {
            CommitRisk.reject(risks, isTwoPhase);
        }
    }

    private void warnOnce(String warning) {
        if (isFirstToReport(warning)) {
            log.warn(warning);
        }
    }

    /** Returns true only once for all components of a Coordkit instance that use this data source. */
    public boolean isFirstToReport(String advice) {
        return connections.isFirstToReport(advice);
    }

    /**
     * Pools and reserved connections are not checked right after a use, so a connection may be from before a restart of
     * the database. If the data source gives no connection at all, it has already waited as long as its user wants.
     */
    private static boolean isWorthAnotherStart(Exception failure) {
        if (failure instanceof CoordException || failure instanceof NoConnectionException) {
            return false;
        }
        SqlFailureKind kind = SqlFailureKind.of(failure);
        return kind.isContention() || kind == SqlFailureKind.LOST_CONNECTION;
    }

    /**
     * Without auto-commit, a pool sets its schema in a transaction. If the connection's first user rolls that back, the
     * schema is lost. Processes with equal settings would then use different tables. So the pool's setting counts.
     */
    private Optional<String> lostSchema(SqlSession session) throws SQLException {
        Optional<String> ofPool = connections
                .knownPool()
                .filter(pool -> !session.cameWithAutoCommit() && pool.isExactly(connections.source()))
                .flatMap(KnownPool::schema);
        // Drivers that ignore the setting report no schema.
        return ofPool.isPresent() && session.connection().getSchema() != null ? ofPool : Optional.empty();
    }

    /**
     * The data source, by which a framework finds its transactions. Only a {@link SqlExecutor} borrows its connections.
     */
    public DataSource source() {
        return source;
    }

    /** The beginning of messages. */
    public String database() {
        return database;
    }

    /**
     * Whether a connection of one client also serves the other. A wrapper may prepare it for the tenant of one Coordkit
     * instance.
     */
    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    public boolean sharesConnectionsWith(SqlClient other) {
        return connections.source() == other.connections.source()
                && (part.kit() == other.part.kit() || connections.isBarePool());
    }

    /** The framework that the data source brings. It runs the transactions, in place of any other. */
    public Optional<ApplicationFramework> framework() {
        return connections.framework();
    }

    /** Whether local work in the database of this URL can stay on its caller's thread. Needs a first connection. */
    public boolean acceptsCallers(String url) {
        Facts facts =
                connections.facts().and(Fact.OWN_WRITES).and(Fact.EMBEDDED_FILE, EmbeddedFiles.mayBeOpenHere(url));
        return ConnectionRule.choose(facts) != Choice.THREAD_OF_COORDINATOR;
    }

    /** Whether Coordkit has opened the data source from a URL. */
    public boolean isByUrl() {
        return connections.source() instanceof OwnSource;
    }

    /** Runs the application's code of this component inside its hook. */
    public HookRunner hook() {
        return part.service().hookOn(source());
    }

    /** The pool to which a wrapper, such as a router, leads this thread now. Empty for a bare or unknown pool. */
    public Optional<DataSource> poolBehindWrapper() {
        return connections.knownPool().flatMap(pool -> pool.sameKindBehind(connections.source()));
    }

    public SameDatabase sameDatabase() {
        return sameDatabase;
    }

    /** Returns a new executor. It has no reserved connection until {@link SqlExecutor#reserve}. */
    public SqlExecutor sqlExecutor(ConnectionUse use, StatementTimeouts limits) {
        return new SqlExecutor(connections, database, use, limits);
    }

    /**
     * Creates the component's threads. They borrow idle connections themselves, which saves the wake-up of another
     * thread.
     */
    public Threads threads() {
        return connections.threads();
    }

    /** Returns an executor with at most this many of {@link #threads}. It need not be closed. */
    public Executor executor(String name, int size) {
        return connections.pool(name, size);
    }
}
