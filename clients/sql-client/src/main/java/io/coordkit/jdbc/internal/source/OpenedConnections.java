package io.coordkit.jdbc.internal.source;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections that a pool has opened. HikariCP can miss one that is opened or returned while the pool closes.
 * Thread-safe.
 */
final class OpenedConnections {
    private static final Logger log = LoggerFactory.getLogger(OpenedConnections.class);

    /** Each with the time at which it was opened or last checked. */
    private final Map<Connection, Long> checked = new ConcurrentHashMap<>();

    private final Set<Connection> all = checked.keySet();
    private volatile boolean hasEnded;
    private volatile boolean killsAtAbort;

    void add(Connection connection) {
        killsAtAbort = connection.getClass().getName().startsWith("org.mariadb.");
        checked.put(connection, System.nanoTime());
        all.removeIf(this::isGone);
    }

    /** Whether the driver sends {@code KILL} if a connection is aborted during a statement. */
    boolean killsAtAbort() {
        return killsAtAbort;
    }

    /** Returns true at most once per interval for each connection, and not in its first interval. */
    boolean isCheckDue(Connection connection, Duration interval) {
        long now = System.nanoTime();
        Long last = checked.get(connection);
        return last != null && now - last >= interval.toNanos() && checked.replace(connection, last, now);
    }

    /** Ends the connections that are still open, and all later ones. Does not wait for their server. */
    void end() {
        hasEnded = true;
        all.removeIf(this::isGone);
    }

    private boolean isGone(Connection connection) {
        try {
            if (hasEnded && !connection.isClosed()) {
                connection.abort(Runnable::run);
            }
            return connection.isClosed();
        } catch (SQLException | RuntimeException e) { // drivers throw both
            log.debug("A connection could not be closed", e);
            return true;
        }
    }
}
