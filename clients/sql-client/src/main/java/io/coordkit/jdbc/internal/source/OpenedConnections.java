package io.coordkit.jdbc.internal.source;

import java.sql.Connection;
import java.sql.SQLException;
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

    private final Set<Connection> all = ConcurrentHashMap.newKeySet();
    private volatile boolean hasEnded;

    void add(Connection connection) {
        all.add(connection);
        all.removeIf(this::isGone);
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
