package io.coordkit.internal.framework;

import io.coordkit.txn.OutcomeUnknownException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The databases' side of a transaction that a framework begins and ends. It has no ID that anybody could ask for or
 * repeat. Either {@link #commit} or {@link #rollback} must follow, once. For one thread at a time.
 */
public interface Branches {
    /** What {@code TwoPhase.begin} returns also implements this. */
    interface Opener {
        /** Whether the coordinator is open, and has this database. */
        boolean canUse(String database);

        /**
         * Begins no branch yet, and needs no log.
         *
         * @param timeout null if only a transaction on several databases has a timeout, the default one
         */
        Branches open(TransactionConnections connections, @Nullable Duration timeout, boolean isReadOnly);
    }

    /** See {@link OwnTransaction#branch}. */
    Connection connection(JoiningSource source) throws SQLException;

    /**
     * Returns only after a commit.
     *
     * @throws OutcomeUnknownException if it may have committed. After any other exception, it has not
     */
    void commit();

    void rollback();
}
