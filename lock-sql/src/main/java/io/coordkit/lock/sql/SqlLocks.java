package io.coordkit.lock.sql;

import io.coordkit.jdbc.internal.source.DriverLogin;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.observe.CoordObserver;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * Creates clients for locks in a database: PostgreSQL 13, MySQL 8, MariaDB 10.11 or H2 2, or a later version.
 *
 * <p>Each lock is a row of the table {@code coordkit_lock}. The table is created if it does not exist. If the account
 * may not create it, the exception's message contains the SQL for an administrator. Only the database's clock is used.
 *
 * <p>Each holder gets a fencing token, with which the guarded data can reject writes of older holders. Tokens also rise
 * if the table loses its rows. Clients delete the rows of free locks that were last granted more than a day ago.
 *
 * <p><b>Waiting.</b> On PostgreSQL, a release notifies one waiter. On other databases, and behind a pooler that
 * delivers no notifications, each client looks for free locks with one query for all names. The longer a client has
 * waited, the less often it polls: after 2 s, about every 200 ms. The interval is a tenth of the wait so far, between 5
 * ms and 1 s, plus a random part of up to 50 %. A client cannot shut others out by releasing a lock and requesting it
 * again at once.
 *
 * <p>On PostgreSQL, a released lock is reserved for the notified waiter for one second. If that waiter has died,
 * another one gets the lock soon afterwards. If several have died, this can take 8 s, however many they are. Other
 * waiters may need that long to enter the queue again. A client polls while its pool has no free connection for
 * notifications.
 *
 * <p>On other databases, a waiter that has waited for 100 ms comes before the client that released the lock. If the
 * waiter has died, that client can get the lock again after about 2 s.
 *
 * <p>If 100 clients wait for one lock for a long time, they send at most 40 queries per second to PostgreSQL, and at
 * most 120 to other databases. On PostgreSQL, each release adds up to three.
 *
 * <p>If PostgreSQL crashes right after a release, the lock can stay taken until its TTL is over. The release of a lock
 * with a lease survives a crash.
 *
 * <h2>What is not promised</h2>
 *
 * <ul>
 *   <li>Waiters do not get a lock in the order of their requests, and there are no read-write locks
 *   <li>A lock can have two holders after a failover to a replica that lacks the last commits, or if the database's
 *       clock is set forward. Check the fencing token where the data is written
 * </ul>
 *
 * <h2>Connections</h2>
 *
 * <p>A client works on up to 8 connections at the same time: 5 for requests, releases and polls, 2 for renewals, and on
 * PostgreSQL one that receives notifications while the client waits for a lock. All components on a pool share that
 * one. A pool for locks needs at least 3 connections. The connections may have any settings, such as auto-commit off.
 * The client restores these settings before it returns a connection.
 *
 * <p>The client keeps one connection of the application's pool, so that locks are renewed even if the application uses
 * all others. If the pool is known to be large enough, it keeps a second one for requests and releases.
 *
 * <h2>Settings</h2>
 *
 * <p>{@code docs/reference/settings.md} lists the settings below {@code coordkit.locks}. Clients exclude each other
 * only if they use the same table.
 *
 * <p>The returned clients are thread-safe.
 *
 * <h2>Reading the lock table</h2>
 *
 * <p>These queries show the held locks, with times in your session's time zone:
 *
 * <pre>{@code
 * -- PostgreSQL
 * SELECT convert_from(name, 'UTF8') AS name, holder,
 *        to_timestamp(last_grant / 1e6) AS since, to_timestamp(expires_at / 1e3) AS expires
 * FROM coordkit_lock WHERE expires_at >= extract(epoch FROM now()) * 1000 ORDER BY 1;
 *
 * -- MySQL and MariaDB
 * SELECT CONVERT(name USING utf8mb4) AS name, holder,
 *        FROM_UNIXTIME(last_grant / 1000000) AS since, FROM_UNIXTIME(expires_at / 1000) AS expires
 * FROM coordkit_lock WHERE expires_at >= UNIX_TIMESTAMP(NOW(3)) * 1000 ORDER BY 1;
 *
 * -- H2
 * SELECT UTF8TOSTRING(name) AS name, holder,
 *        DATEADD(MICROSECOND, last_grant, TIMESTAMP WITH TIME ZONE '1970-01-01 00:00:00Z') AT LOCAL AS since,
 *        DATEADD(MILLISECOND, expires_at, TIMESTAMP WITH TIME ZONE '1970-01-01 00:00:00Z') AT LOCAL AS expires
 * FROM coordkit_lock WHERE expires_at >= EXTRACT(EPOCH FROM CURRENT_TIMESTAMP) * 1000 ORDER BY 1;
 * }</pre>
 *
 * <p>The column {@code holder} begins with the holder's host, process ID and a random part: {@code HOST.PID.RANDOM}.
 * For a lease, it ends with {@code #} and a number. After {@code forceRelease}, it ends with {@code !revoked}. The
 * reason for a forced release is stored for at least a day in an extra row, whose {@code name} is
 * {@code revoked HOLDER: REASON}.
 */
public final class SqlLocks {
    private SqlLocks() {}

    /** Creates a lock client that uses the caller's own data source, with default options. */
    public static LockClient using(DataSource dataSource) {
        return using(dataSource, LockOptions.DEFAULTS, CoordObserver.NONE);
    }

    /**
     * Creates a lock client that uses the caller's own data source. The client does not close it.
     *
     * @throws io.coordkit.ConfigurationException if the database is unsuitable; the message says what to do
     * @throws io.coordkit.BackendUnreachableException if the database does not answer
     */
    public static LockClient using(DataSource dataSource, LockOptions options, CoordObserver observer) {
        return on(SqlDatabase.open(dataSource, Optional.empty(), () -> {}), options, observer);
    }

    /**
     * Creates a lock client that uses the caller's own data source, and the lock table in the given schema. The client
     * does not close the data source.
     *
     * @param schema the name of an existing schema, without quotes; on MySQL and MariaDB, of a database
     * @throws io.coordkit.ConfigurationException if the schema does not exist, or the database is unsuitable; the
     *     message says what to do
     * @throws io.coordkit.BackendUnreachableException if the database does not answer
     */
    public static LockClient using(DataSource dataSource, String schema, LockOptions options, CoordObserver observer) {
        return on(SqlDatabase.open(dataSource, Optional.of(schema), () -> {}), options, observer);
    }

    /** Creates a lock client with its own connections and default options. */
    public static LockClient connect(String uri) {
        return connect(uri, LockOptions.DEFAULTS, CoordObserver.NONE);
    }

    /**
     * Creates a lock client with its own connections, which are closed with the client.
     *
     * @param uri the JDBC URL, for example {@code jdbc:postgresql://db/shop?user=shop&password=...}. The JDBC driver
     *     must be on the class path
     * @throws io.coordkit.ConfigurationException if the URL or the database is unsuitable; the message says what to do
     * @throws io.coordkit.BackendUnreachableException if the database does not answer
     */
    public static LockClient connect(String uri, LockOptions options, CoordObserver observer) {
        return on(SqlDatabase.connect(uri, DriverLogin.NONE, Optional.empty()), options, observer);
    }

    private static LockClient on(SqlDatabase database, LockOptions options, CoordObserver observer) {
        return Locks.on(new SqlLockBackend(database), options, LockRuntime.standard(observer));
    }
}
