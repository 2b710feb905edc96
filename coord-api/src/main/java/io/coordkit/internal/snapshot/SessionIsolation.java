package io.coordkit.internal.snapshot;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;

/** The isolation level of one borrowed connection. Asking the driver takes a round trip. Not thread-safe. */
final class SessionIsolation {
    private static final int UNKNOWN = -1;

    private final AtomicBoolean isPoolRepeatable;
    private int level = UNKNOWN;

    /** @param isPoolRepeatable shared by the connections of one pool */
    SessionIsolation(AtomicBoolean isPoolRepeatable) {
        this.isPoolRepeatable = isPoolRepeatable;
    }

    void set(int chosen) {
        level = chosen;
    }

    /**
     * Only REPEATABLE READ is remembered for a pool. If another level were remembered wrongly, an old read would pass.
     *
     * @param mayGuess whether a wrong "yes" only costs a needless commit
     */
    boolean isRepeatable(Connection connection, boolean mayGuess) throws SQLException {
        if (level == UNKNOWN) {
            if (mayGuess && isPoolRepeatable.get()) {
                return true;
            }
            level = connection.getTransactionIsolation();
            isPoolRepeatable.set(level == Connection.TRANSACTION_REPEATABLE_READ);
        }
        return level == Connection.TRANSACTION_REPEATABLE_READ;
    }
}
