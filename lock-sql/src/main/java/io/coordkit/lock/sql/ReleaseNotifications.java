package io.coordkit.lock.sql;

import io.coordkit.jdbc.internal.SqlSession;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/** How a database tells waiters of released locks. Stateless. */
interface ReleaseNotifications {
    /**
     * Finds out whether this connection would receive what other connections send. Its driver or a pooler may prevent
     * that.
     *
     * @param others runs statements on other connections
     */
    boolean reach(SqlSession session, SqlDatabase others) throws SQLException;

    /** Starts to listen on a connection that notifications {@link #reach}. */
    Subscription listen(SqlSession session) throws SQLException;

    /** Belongs to one connection and one thread. */
    interface Subscription extends AutoCloseable {
        /** Waits for notifications up to the given time, and returns the releases that they report. */
        List<Release> await(Duration wait) throws SQLException;

        /** Without this, the connection would still receive notifications when it is back in its pool. */
        @Override
        void close() throws SQLException;
    }

    /**
     * The release of a lock for which requests wait. It names them by their {@link SqlRequest#ticket() tickets}.
     *
     * @param notified the request that can take the lock now
     * @param next some requests that come after it in the queue. They can take the lock if the first one does not
     */
    record Release(long notified, List<Long> next) {}
}
