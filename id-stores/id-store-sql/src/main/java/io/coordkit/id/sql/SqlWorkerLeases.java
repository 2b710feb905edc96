package io.coordkit.id.sql;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.StoreSetting;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerLeases;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.source.DriverLogin;
import io.coordkit.jdbc.internal.source.UrlSource;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.sql.JdbcUrl;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import javax.sql.DataSource;

/**
 * Leases worker IDs from the table {@code coordkit_worker_lease} in a PostgreSQL, MySQL, MariaDB or H2 database.
 * Generators of type {@code snowflake} put these worker IDs into their IDs. The table is created if it does not exist.
 * You can also create it with the scripts in {@code io/coordkit/id/sql/tables}.
 *
 * <p><b>Promised,</b> as long as the database keeps committed data: a worker ID has one owner at a time. Generators
 * that were paused or restarted never repeat an ID. Only the database's clock is used. If a row is deleted, IDs do not
 * repeat either. Nor do they if a failover loses commits: each row names the server that wrote it, and on another
 * server, the next owner of that worker ID waits for one window.
 *
 * <p><b>Not promised:</b> IDs can repeat if an old backup is restored while generators run, or if a replica answers
 * instead of the primary. For the limits of a failover, see {@code docs/reference/ids.md}.
 *
 * <p><b>How.</b> A {@code SELECT} reads the rows and the database's clock. An {@code UPDATE} then changes a row only if
 * the row is still the same and the clock has not gone back. Each statement commits by itself, never in a
 * transaction of the caller. A new generator waits up to 10 s for an answer. A renewal waits up to 2 s, so that it can be
 * retried before the window ends. The window is the time that a generator reserves in advance (10 s by default). If the
 * data source sets a limit of its own, that limit applies; keep it much shorter than the window.
 *
 * <p>The returned sources are thread-safe. They do not close the data source. If the pool is large enough, they keep
 * one of its connections in reserve until they are closed; see {@code docs/production/pools.md}.
 */
public final class SqlWorkerLeases {
    static final String TABLE = "coordkit_worker_lease";
    private static final Duration RENEWAL_LIMIT = Duration.ofSeconds(2);

    private SqlWorkerLeases() {}

    /**
     * Opens a source of worker IDs and checks the database at once.
     *
     * @throws ConfigurationException if the database could lose committed data (H2 without {@code WRITE_DELAY=0}, or
     *     PostgreSQL with {@code synchronous_commit} off), rejects the account, or has an unsuitable table. The message
     *     says what to do
     * @throws BackendUnreachableException if the database does not answer
     */
    public static WorkerLeaseSource using(DataSource dataSource) {
        return using(IdDatabase.of(dataSource, Optional.empty()));
    }

    /**
     * Opens a source like {@link #using(DataSource)}, with its table in the given schema.
     *
     * @param schema an existing schema, which is a database on MySQL and MariaDB
     */
    public static WorkerLeaseSource using(DataSource dataSource, String schema) {
        return using(IdDatabase.of(dataSource, Optional.of(schema)));
    }

    static WorkerLeaseSource using(IdDatabase database) {
        return WorkerLeases.on(table(database, database.source(), "The database of the worker leases"));
    }

    /**
     * Opens a source that gets a new connection from {@link java.sql.DriverManager} for each call to the database. It
     * throws the same exceptions as {@link #using(DataSource)}.
     *
     * @param properties settings for the driver in addition to the URL, usually {@code user} and {@code password}
     */
    public static WorkerLeaseSource connect(String jdbcUrl, Properties properties) {
        return connect(jdbcUrl, DriverLogin.of(properties), Settings.NONE, PartContext.alone());
    }

    static WorkerLeaseSource connect(String jdbcUrl, DriverLogin login, Settings settings, PartContext context) {
        return WorkerLeases.on(table(
                IdDatabase.at(
                        jdbcUrl, login, StoreSetting.SCHEMA.after("worker-").find(settings), context),
                new UrlSource(jdbcUrl, login, RENEWAL_LIMIT, RENEWAL_LIMIT),
                "The database " + JdbcUrl.place(jdbcUrl) + " of the worker leases"));
    }

    /** @param forRenewals the same database, perhaps with a shorter limit for opening a connection */
    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    static WorkerTable table(IdDatabase database, DataSource forRenewals, String name) {
        SqlClient client = new SqlClient(database.source(), name, database.context());
        record Opened(QualifiedTable table, Optional<String> server) {}
        Opened opened = database.start(client, (session, tables) -> {
            TableCatalog.requireEmptyTexts(session);
            TableState state = tables.open(session, TABLE, SqlWorkerLeases.class);
            return new Opened(
                    state.table(), tables.isInspected() ? Optional.empty() : ServerColumn.expression(session, state));
        });
        SqlExecutor executor = database.executor(client, opened.table());
        StatementTimeouts brief = StatementTimeouts.unlessSet(RENEWAL_LIMIT);
        SqlExecutor renewals = forRenewals == database.source()
                ? executor.with(brief)
                : new SqlClient(forRenewals, name).sqlExecutor(ConnectionUse.STATEMENTS, brief);
        return new WorkerTable(executor, renewals, opened.table(), opened.server());
    }
}
