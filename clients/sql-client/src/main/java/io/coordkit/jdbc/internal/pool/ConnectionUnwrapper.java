package io.coordkit.jdbc.internal.pool;

import io.coordkit.internal.sql.DriverTypes;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Unwraps a pooled connection to the driver's own, in order to abort or compare it. Stateless. */
public final class ConnectionUnwrapper {
    private static final List<String> DRIVERS = List.of(
            "org.postgresql.PGConnection",
            "com.mysql.cj.jdbc.JdbcConnection",
            "org.mariadb.jdbc.Connection",
            "org.h2.jdbc.JdbcConnection");
    private static final int MAX_WRAPPERS = 8;
    private static final Logger log = LoggerFactory.getLogger(ConnectionUnwrapper.class);

    private ConnectionUnwrapper() {}

    /**
     * Ends the connection to the server. The caller still closes the pool's connection. Agroal 2.8 and 3.0 must not see
     * the abort: they would leave the server's connection open, ignore the close, and lose one slot of the pool.
     */
    public static void abort(Connection ofPool) {
        try {
            retireInAgroal(ofPool);
            if (!ofPool.isClosed()) {
                innermost(ofPool).abort(Runnable::run);
            }
        } catch (SQLException | RuntimeException e) { // drivers and pools throw both
            log.trace("A connection could not be aborted", e);
        }
    }

    /** False also if a wrapper hides the driver's connections, or the driver is unknown. */
    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    public static boolean areDifferent(Connection one, Connection other) throws SQLException {
        for (String type : DRIVERS) {
            Optional<DriverTypes.Unwrapped> first = DriverTypes.unwrap(innermost(one), type);
            Optional<DriverTypes.Unwrapped> second = DriverTypes.unwrap(innermost(other), type);
            if (first.isPresent() && second.isPresent()) {
                return first.get().target() != second.get().target();
            }
        }
        return false;
    }

    private static Connection innermost(Connection ofPool) {
        Connection inner = ofPool;
        try {
            for (int depth = 0; depth < MAX_WRAPPERS; depth++) {
                inner = Objects.requireNonNull(inner.unwrap(Connection.class));
            }
            for (String type : DRIVERS) { // some wrappers have only returned themselves
                if (DriverTypes.unwrap(inner, type)
                                .map(DriverTypes.Unwrapped::target)
                                .orElse(null)
                        instanceof Connection found) {
                    return found;
                }
            }
        } catch (SQLException | RuntimeException e) { // wrappers throw anything
            log.trace("A wrapper hides its connection", e);
        }
        return inner;
    }

    /** Without an exception sorter or validation, Agroal would lend the dead connection for ever. */
    private static void retireInAgroal(Connection ofPool) {
        if (ofPool.getClass().getName().equals("io.agroal.pool.wrapper.ConnectionWrapper")) {
            try {
                new DriverTypes.Unwrapped(ofPool.getClass(), ofPool).call("getHandler.setFlushOnly");
            } catch (ReflectiveOperationException e) {
                log.debug("Agroal could not be told to drop a connection", e);
            }
        }
    }
}
