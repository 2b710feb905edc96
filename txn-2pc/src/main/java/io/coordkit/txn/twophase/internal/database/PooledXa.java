package io.coordkit.txn.twophase.internal.database;

import io.coordkit.jdbc.internal.xa.XaPool;
import io.coordkit.jdbc.internal.xa.XaSession;
import java.sql.Connection;
import java.time.Duration;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/**
 * A database connection on which XA branches run, one after the other.
 *
 * @param xa the session's XA resource, or a wrapper that corrects its driver
 * @param forBody the session's connection, or such a wrapper
 * @param number the number of the connection, by which {@link XaDialect#endHolder} finds it; after a restart, the server
 *     may give the same number to another connection
 * @param token a random text that no other connection has, for {@link XaDialect#endConnection}; empty if the server
 *     needs none
 * @param ownRole the statement that restores the role with which the connection was opened, see {@link
 *     XaDialect#restoreRole}; empty if the server needs none
 * @param checkedPrepare null if the check of a branch needs a round trip of its own
 * @param beginsLazily whether a branch that may write begins with its first statement, see {@link
 *     CoordinatorOptions#lazyBegin}
 * @param flags null unless the server is MySQL or MariaDB
 * @param proximity null unless the server is MySQL or MariaDB
 * @param waitTimeout null unless the server is MySQL or MariaDB
 */
record PooledXa(
        XaDialect server,
        XaSession session,
        XAResource xa,
        Connection forBody,
        long number,
        String token,
        String ownRole,
        @Nullable CheckedPrepare checkedPrepare,
        boolean beginsLazily,
        DecidingCommit decidingCommit,
        @Nullable ReadOnlyFlags flags,
        @Nullable LogProximity proximity,
        @Nullable WaitTimeout waitTimeout,
        SessionLevel level)
        implements XaPool.Member {
    /** Does {@link XaDialect#requireCommittable}, {@link XaDialect#restoreRole} and the prepare in one round trip. */
    @FunctionalInterface
    interface CheckedPrepare {
        /** Ends a check that takes longer than the time left, for example because it waits for a locked row. */
        void run(BranchXid xid, Duration timeLeft) throws XAException;
    }

    @Override
    public boolean startShowsLoss() {
        return server.startShowsLoss();
    }
}
