package io.coordkit.jdbc.internal.xa;

import io.coordkit.jdbc.internal.source.ServerMode;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks single connections of one database for a read-only server, and makes the pools replace all their connections if
 * it finds one. That server is probably the old primary, and only new connections reach the new one.
 *
 * <p>The first check that finds a writable server again also replaces the connections. They may have been opened while
 * the address still led to the old primary. Thread-safe.
 */
final class SwitchoverWatch {
    private static final Logger log = LoggerFactory.getLogger(SwitchoverWatch.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final String database;
    private final List<Runnable> replacements = new CopyOnWriteArrayList<>();
    private final AtomicBoolean wasReadOnly = new AtomicBoolean();

    SwitchoverWatch(String database) {
        this.database = database;
    }

    void onSwitchover(Runnable replaceConnections) {
        replacements.add(replaceConnections);
    }

    /** Whether the connection can be used again: it works, and its server is not read-only. Takes one round trip. */
    boolean isUsable(XaSession session) {
        try {
            return !session.isBroken() && !note(ServerMode.isReadOnly(session.connection(), TIMEOUT));
        } catch (SQLException e) {
            log.debug("A connection to database '{}' has failed its check", database, e);
            return false;
        }
    }

    /** Asks with the connection's usual timeout. */
    boolean isReadOnly(XaSession session) throws SQLException {
        return note(session.dialect().isReadOnly(session));
    }

    private boolean note(boolean isReadOnly) {
        boolean hasChanged = wasReadOnly.getAndSet(isReadOnly) != isReadOnly;
        if (isReadOnly && hasChanged) {
            log.warn(
                    "The server of database '{}' is read-only, as after a switchover. Coordkit replaces its connections."
                            + " If transactions keep failing, make the database's address lead to the primary",
                    database);
        }
        if (isReadOnly || hasChanged) {
            replacements.forEach(Runnable::run);
        }
        return isReadOnly;
    }
}
