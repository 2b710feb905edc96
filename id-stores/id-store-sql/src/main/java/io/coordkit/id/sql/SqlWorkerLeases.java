package io.coordkit.id.sql;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerLeases;
import io.coordkit.internal.sql.StartFailure;
import io.coordkit.sql.CommitDurability;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.sql.JdbcUrl;
import io.coordkit.sql.SqlSchema;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.JdbiException;

/**
 * Leases worker numbers from the table {@code coordkit_worker_lease} in a PostgreSQL, MySQL, MariaDB or H2 database.
 * Generators of type {@code snowflake} put these numbers into their ids. The table is created if it does not exist. You
 * can also create it with {@code io/coordkit/id/sql/coordkit_worker_lease-postgresql.sql}, {@code -mysql.sql} or
 * {@code -h2.sql}.
 *
 * <p><b>Promised,</b> as long as the database keeps committed data: a worker number has one owner at a time. Generators
 * that were paused or restarted never repeat an id. Only the database's clock is used. If a row is deleted, ids do not
 * repeat either.
 *
 * <p><b>Not promised:</b> ids can repeat if an old backup is restored while generators run, or if a replica answers
 * instead of the primary.
 *
 * <p><b>How.</b> A {@code SELECT} reads the rows and the database's clock. An {@code UPDATE} then changes a row only if
 * the row is still the same and the clock has not gone back. Each statement commits by itself, so connections must be
 * in auto-commit mode and outside any transaction. The data source's timeouts limit the wait for a dead connection. Set
 * them much shorter than the window, which is the time that a generator reserves in advance (10 s by default).
 *
 * <p>The returned sources are thread-safe. They do not close the data source.
 */
public final class SqlWorkerLeases {
    static final String TABLE = "coordkit_worker_lease";
    private static final Duration RENEWAL_LIMIT = Duration.ofSeconds(2);

    private SqlWorkerLeases() {}

    /**
     * Opens a source of worker numbers and checks the database at once.
     *
     * @throws ConfigurationException if the database could lose committed data (H2 without {@code WRITE_DELAY=0}, or
     *     PostgreSQL with {@code synchronous_commit} off),
     *     returns connections without auto-commit, refuses the account, or has an unsuitable table. The message says
     *     what to do
     * @throws BackendUnreachableException if the database does not answer
     */
    public static WorkerLeaseSource using(DataSource dataSource) {
        Jdbi jdbi = Jdbi.create(dataSource);
        return open(jdbi, jdbi, "The database of the worker leases");
    }

    /**
     * Opens a source that gets a new connection from {@link java.sql.DriverManager} for each call to the database. It
     * throws the same exceptions as {@link #using}. A new generator waits up to 10 s for an answer of a server. A
     * renewal waits up to 2 s, so that it can be repeated before the window ends. The URL or the properties can set
     * other timeouts.
     *
     * @param properties settings for the driver in addition to the URL, usually {@code user} and {@code password}
     */
    public static WorkerLeaseSource connect(String jdbcUrl, Properties properties) {
        Jdbi jdbi = Jdbi.create(jdbcUrl, SqlTimeouts.added(jdbcUrl, properties));
        Jdbi renewals = Jdbi.create(jdbcUrl, SqlTimeouts.added(jdbcUrl, properties, RENEWAL_LIMIT));
        WorkerLeaseSource source =
                open(jdbi, renewals, "The database " + JdbcUrl.place(jdbcUrl) + " of the worker leases");
        H2Memory.requireKept(jdbi, jdbcUrl, TABLE);
        return source;
    }

    private static WorkerLeaseSource open(Jdbi jdbi, Jdbi renewals, String database) {
        try {
            DatabaseKind dialect = jdbi.withHandle(handle -> {
                Connection connection = handle.getConnection();
                CommitDurability.require(connection);
                SqlSchema.ensure(connection, TABLE, SqlWorkerLeases.class);
                return DatabaseKind.of(connection);
            });
            return WorkerLeases.on(new WorkerTable(jdbi, renewals, dialect));
        } catch (JdbiException | SQLException e) {
            throw StartFailure.of(database, e);
        }
    }
}
