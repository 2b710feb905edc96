package io.coordkit.jdbc.internal.pool;

import io.coordkit.internal.framework.TransactionScope;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection as its data source has given it. It must be given back.
 *
 * @param reserved where the connection goes back to; null for its pool
 * @param networkTimeout the connection's own limit for an answer, in milliseconds
 */
public record RawConnection(Connection connection, @Nullable ReservedConnection reserved, int networkTimeout) {
    private static final int CHECK_SECONDS = 2;
    private static final Logger log = LoggerFactory.getLogger(RawConnection.class);

    /** Takes a connection from a data source. The first call on it makes a lazy proxy choose its target now. */
    public static RawConnection from(DataSource source) throws SQLException {
        TransactionScope own = TransactionScope.ofCoordkit();
        try {
            return borrow(source);
        } finally {
            own.end();
        }
    }

    /** A connection that its caller closes. It goes back to a place from which nobody takes it. */
    public static RawConnection ofCaller(Connection connection) throws SQLException {
        return new RawConnection(connection, new ReservedConnection(), connection.getNetworkTimeout());
    }

    private static RawConnection borrow(DataSource source) throws SQLException {
        Connection connection = source.getConnection();
        try {
            return new RawConnection(connection, null, connection.getNetworkTimeout());
        } catch (SQLException | RuntimeException e) {
            new RawConnection(connection, null, 0).close();
            throw e;
        }
    }

    RawConnection of(ReservedConnection home) {
        return new RawConnection(connection, home, networkTimeout);
    }

    /** Asks the server. */
    public boolean works() {
        try {
            return connection.isValid(CHECK_SECONDS);
        } catch (SQLException e) {
            return UnseenJta.isRefusal(e);
        }
    }

    /** Gives back a connection that still works. */
    public void giveBack() {
        if (reserved == null) {
            close();
        } else {
            reserved.giveBack(this);
        }
    }

    /**
     * Closes the connection itself, so that its pool drops it. HikariCP notices that only from a call that fails. It would
     * otherwise lend the connection again without a check, because it was in use a moment ago.
     */
    public void abort() {
        try {
            ConnectionUnwrapper.abort(connection);
            connection.createStatement().close();
        } catch (SQLException | RuntimeException e) { // drivers and pools throw both
            log.trace("A bad connection is closed", e);
        }
    }

    /** Gives the connection to its pool, also if it is a reserved one. */
    public void discard() {
        close();
        if (reserved != null) {
            reserved.lost();
        }
    }

    /**
     * HikariCP parks until a waiting thread has taken the connection. An interrupted virtual thread would spin there, and
     * keep that thread from running.
     */
    public void close() {
        boolean wasInterrupted = Thread.interrupted();
        try {
            connection.close();
        } catch (SQLException | RuntimeException e) { // drivers and pools throw both
            log.debug("A connection could not be closed", e);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
