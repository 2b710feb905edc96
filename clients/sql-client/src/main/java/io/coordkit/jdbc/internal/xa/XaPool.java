package io.coordkit.jdbc.internal.xa;

import io.coordkit.CoordException.Kind;
import io.coordkit.txn.TxnException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.NoSuchElementException;
import org.apache.commons.pool2.BasePooledObjectFactory;
import org.apache.commons.pool2.PooledObject;
import org.apache.commons.pool2.impl.DefaultPooledObject;
import org.apache.commons.pool2.impl.GenericObjectPool;
import org.apache.commons.pool2.impl.GenericObjectPoolConfig;

/**
 * The connection pool for the branches of one coordinator or participant in one database. Checks a connection before
 * its next use. The check takes a round trip, so it is left out for a connection that was used a moment ago, if the
 * begin of a branch shows a lost connection as well. After such a loss, all idle connections are checked. Thread-safe.
 *
 * @param <C> a connection, with what the protocol of its database knows about it
 */
public final class XaPool<C extends XaPool.Member> {
    /** How long a connection counts as working after its last use. */
    private static final Duration FRESH = Duration.ofMillis(500);

    private final String database;
    private final GenericObjectPool<C> pool;
    /** When a connection was last found to be unusable. */
    private volatile Instant lastLoss = Instant.EPOCH;

    /** A connection in the pool. */
    public interface Member {
        XaSession session();

        /** Whether the begin of a branch fails if the connection is lost. Some drivers contact the server only later. */
        boolean startShowsLoss();
    }

    /**
     * @param setUp makes a new connection ready for branches
     * @param maxWait the longest wait for a free connection
     */
    public XaPool(XaConnector connector, XaConnector.Work<C> setUp, int maxConnections, Duration maxWait) {
        this.database = connector.database();
        GenericObjectPoolConfig<C> config = new GenericObjectPoolConfig<>();
        config.setMaxTotal(maxConnections);
        config.setMaxIdle(maxConnections);
        config.setMaxWait(maxWait);
        config.setTestOnBorrow(true);
        config.setJmxEnabled(false);
        pool = new GenericObjectPool<>(new Factory(connector, setUp), config);
    }

    private final class Factory extends BasePooledObjectFactory<C> {
        private final XaConnector connector;
        private final XaConnector.Work<C> setUp;

        Factory(XaConnector connector, XaConnector.Work<C> setUp) {
            this.setUp = setUp;
            this.connector = connector;
        }

        @Override
        public C create() throws SQLException {
            XaSession session = connector.connect();
            try {
                return setUp.run(session);
            } catch (SQLException | RuntimeException e) {
                session.close();
                throw e;
            }
        }

        @Override
        public PooledObject<C> wrap(C connection) {
            return new DefaultPooledObject<>(connection);
        }

        @Override
        public boolean validateObject(PooledObject<C> pooled) {
            return isFresh(pooled) || pooled.getObject().session().isValid();
        }

        private boolean isFresh(PooledObject<C> pooled) {
            return pooled.getObject().startShowsLoss()
                    && pooled.getIdleDuration().compareTo(FRESH) < 0
                    && pooled.getLastReturnInstant().isAfter(lastLoss);
        }

        @Override
        public void destroyObject(PooledObject<C> pooled) {
            pooled.getObject().session().close();
        }
    }

    /**
     * Returns a connection for one branch.
     *
     * @throws TxnException if no connection becomes free in time, or none can be opened
     */
    public C borrow() {
        try {
            return pool.borrowObject();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TxnException(
                    Kind.UNREACHABLE, "Interrupted while waiting for a connection to database '" + database + "'", e);
        } catch (NoSuchElementException e) {
            throw new TxnException(
                    Kind.UNREACHABLE,
                    "No connection to database '" + database + "' became free within " + pool.getMaxWaitDuration()
                            + ": all " + pool.getMaxTotal() + " are in use. Raise maxConnections or shorten"
                            + " transactions",
                    e);
        } catch (TxnException e) {
            throw e;
        } catch (Exception e) {
            throw new TxnException(
                    Kind.UNREACHABLE,
                    "No connection to database '" + database + "' could be opened: " + e.getMessage(),
                    e);
        }
    }

    public void giveBack(C connection) {
        pool.returnObject(connection);
    }

    /** Closes a connection that must not be used again. */
    public void discard(C connection) {
        lastLoss = Instant.now();
        try {
            pool.invalidateObject(connection);
        } catch (Exception e) {
            connection.session().close();
        }
    }

    /** Closes idle connections at once. Connections that are in use are closed when they are given back. */
    public void close() {
        pool.close();
    }
}
