package io.coordkit.jdbc.internal.source;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.sql.DatabaseStartFailure;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection pool of Coordkit's own. Whoever opens it closes it. A module that uses this class must depend on
 * HikariCP, which is optional here.
 *
 * <p>After a switchover, the first rejected write replaces all connections; see {@link #evict}. A process that only reads
 * would stay with the old primary. So a borrower also checks its connection's server every few seconds. Thread-safe.
 */
public final class OwnPool extends HikariDataSource implements OwnSource {
    private static final Logger log = LoggerFactory.getLogger(OwnPool.class);

    /** After a silent outage, a borrower waits this long for each idle connection in turn. */
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration CHECK_SERVER_EVERY = Duration.ofSeconds(5);

    /** Longer than the timeout of a statement. */
    private static final Duration MAX_USE = Duration.ofMinutes(2);

    private final OpenedConnections opened;
    private final Threads threads = Threads.ofOpener();
    private final AtomicBoolean isClosing = new AtomicBoolean();

    private OwnPool(HikariConfig config, OpenedConnections opened) {
        super(config);
        this.opened = opened;
    }

    /**
     * Opens the pool with its first connection.
     *
     * @param name the name of the pool's threads
     * @param wait the longest wait for a free or new connection
     * @param database the beginning of messages
     * @throws io.coordkit.ConfigurationException if the URL or the account is wrong; the message says what to do
     * @throws io.coordkit.BackendUnreachableException if the database does not answer
     */
    public static OwnPool open(UrlSource source, String name, int size, Duration wait, String database) {
        HikariConfig config = new HikariConfig();
        OpenedConnections opened = new OpenedConnections();
        config.setDataSource(source.reportingTo(opened::add));
        config.setPoolName(name);
        config.setThreadFactory(Threads.ofOpener().factory(name + "-pool"));
        config.setMaximumPoolSize(size);
        config.setMinimumIdle(1);
        config.setConnectionTimeout(wait.toMillis());
        config.setValidationTimeout(CHECK_TIMEOUT.toMillis());
        try {
            return new OwnPool(config, opened);
        } catch (RuntimeException e) { // the pool wraps every failure of the driver
            throw DatabaseStartFailure.of(database, e);
        }
    }

    @Override
    public Connection getConnection() throws SQLException {
        if (isClosing.get()) {
            throw new SQLException("The pool " + getPoolName() + " has been closed");
        }
        Connection connection = super.getConnection();
        try {
            if (!opened.isCheckDue(connection.unwrap(Connection.class), CHECK_SERVER_EVERY)
                    || !ServerMode.isReadOnly(connection, CHECK_TIMEOUT)
                    || !reachesWritableServer()) {
                return connection;
            }
            evict(connection, true);
        } catch (SQLException lost) {
            // Its failure does not concern the borrower, who gets another one.
        }
        evict(connection, false);
        return super.getConnection();
    }

    /** If a new connection is no better, the open ones stay. The URL may name a replica, and logins may fail. */
    private boolean reachesWritableServer() {
        try (Connection fresh = getDataSource().getConnection()) {
            return !ServerMode.isReadOnly(fresh, CHECK_TIMEOUT);
        } catch (SQLException | RuntimeException e) { // drivers throw both
            log.debug(
                    "Pool '{}' keeps its connections to a read-only server, because a new one failed",
                    getPoolName(),
                    e);
            return false;
        }
    }

    /**
     * Aborts the borrowed connections. But MariaDB's driver would then send {@code KILL}, which makes a waiting commit
     * visible without its replica. So with that driver, a background thread first waits for their return.
     */
    @Override
    public void close() {
        if (isClosing.getAndSet(true)) {
            return;
        }
        if (opened.killsAtAbort() && getHikariPoolMXBean().getActiveConnections() > 0) {
            threads.start(getPoolName() + "-close", () -> {
                for (int second = 0;
                        second < MAX_USE.toSeconds() && getHikariPoolMXBean().getActiveConnections() > 0;
                        second++) {
                    LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
                }
                closeNow();
            });
        } else {
            closeNow();
        }
    }

    private void closeNow() {
        try {
            super.close();
        } finally {
            opened.end();
        }
    }

    @Override
    public void evict(Connection connection, boolean allOthers) {
        if (allOthers) {
            getHikariPoolMXBean().softEvictConnections();
        } else {
            evictConnection(connection);
        }
    }
}
