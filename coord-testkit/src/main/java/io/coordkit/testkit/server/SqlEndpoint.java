package io.coordkit.testkit.server;

import io.coordkit.testkit.internal.SetUpSql;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A primary database server and its replica behind one address, as with a DNS name or a virtual IP. A test can switch
 * over once. The old primary then stays reachable and keeps its connections, but is read-only and gets no more changes.
 * On MySQL and MariaDB, a test can instead {@linkplain #failOver kill the primary}.
 *
 * <p>MariaDB and PostgreSQL run as processes, so they need the programs that {@link MariaDbServer} or
 * {@link PostgreSqlServer} names. MySQL runs as {@link MySqlServer#start} does.
 *
 * <p>Thread-safe. The servers end in {@link #close()}, or when the JVM exits.
 */
public final class SqlEndpoint implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String ACCOUNT = "application";
    private static final int NO_SUCH_CONNECTION = 1094;

    private final SqlServer first;
    private final SqlServer second;
    private final TcpProxy network;

    private SqlEndpoint(SqlServer first, SqlServer second) {
        this.first = first;
        this.second = second;
        this.network = TcpProxy.to(first.port());
    }

    /** Starts two MariaDB servers, of which the second replicates the binary log of the first. */
    public static SqlEndpoint mariaDb() {
        return mariaDb(List.of());
    }

    /** As {@link #mariaDb()}, with semi-synchronous replication as {@link #mySqlSemiSync} describes it. */
    public static SqlEndpoint mariaDbSemiSync() {
        return mariaDb(BinlogReplication.SEMI_SYNC_OF_MARIADB);
    }

    private static SqlEndpoint mariaDb(List<String> semiSync) {
        return replicating(MariaDbServer::startProcess, semiSync, "--sync-binlog=1", "--log-slave-updates");
    }

    /** Starts two MySQL servers with GTIDs, of which the second replicates the binary log of the first. */
    public static SqlEndpoint mySql() {
        return mySql(List.of());
    }

    /**
     * As {@link #mySql()}, but each commit of the first server waits until the second has received it, practically
     * without a timeout. The second server waits for nobody after its promotion, nor does the first after a restart.
     */
    public static SqlEndpoint mySqlSemiSync() {
        return mySql(BinlogReplication.SEMI_SYNC_OF_MYSQL);
    }

    private static SqlEndpoint mySql(List<String> semiSync) {
        return replicating(MySqlServer::startWith, semiSync, "--gtid-mode=ON", "--enforce-gtid-consistency=ON");
    }

    /** @param semiSync further options; empty for asynchronous replication */
    private static SqlEndpoint replicating(
            Function<String[], SqlServer> start, List<String> semiSync, String... options) {
        IntFunction<SqlServer> startWithId =
                id -> start.apply(Stream.of(List.of("--log-bin=bin", "--server-id=" + id), List.of(options), semiSync)
                        .flatMap(List::stream)
                        .toArray(String[]::new));
        SqlEndpoint endpoint = start(startWithId.apply(1), primary -> startWithId.apply(2));
        try {
            SqlServer first = endpoint.first;
            run(first, "CREATE USER " + ACCOUNT + " IDENTIFIED BY '" + first.credential("password") + "'");
            if (first instanceof MySqlServer) {
                run(first, "GRANT XA_RECOVER_ADMIN ON *.* TO " + ACCOUNT);
            }
            run(endpoint.second, "SET GLOBAL read_only = 1");
            BinlogReplication.follow(endpoint.second, first);
            if (!semiSync.isEmpty()) {
                BinlogReplication.enableSemiSync(first);
            }
            return endpoint;
        } catch (RuntimeException e) {
            endpoint.close();
            throw e;
        }
    }

    /** Starts a PostgreSQL server and an asynchronous streaming standby. */
    public static SqlEndpoint postgreSql() {
        return start(
                PostgreSqlServer.startProcess(PostgreSqlData::create),
                primary -> PostgreSqlServer.startProcess(
                        (version, directory) -> PostgreSqlData.createStandbyOf(primary, directory)));
    }

    private static SqlEndpoint start(SqlServer primary, UnaryOperator<SqlServer> startReplica) {
        try {
            return new SqlEndpoint(primary, startReplica.apply(primary));
        } catch (RuntimeException e) {
            primary.close();
            throw e;
        }
    }

    /** The server that is the primary until the switchover. */
    public SqlServer first() {
        return first;
    }

    /** The server that is the replica until the switchover. */
    public SqlServer second() {
        return second;
    }

    /**
     * Creates a database before the switchover, and returns its JDBC URL at the one address. On MySQL and MariaDB, the URL has an
     * ordinary account, because an administrator can write to a read-only server.
     */
    public String createDatabase(String name) {
        String url = first.createDatabase(name).replace(first.address(), network.address());
        if (isPostgreSql()) {
            return url;
        }
        run(first, "GRANT ALL ON " + name + ".* TO " + ACCOUNT);
        return url.replace("user=root", "user=" + ACCOUNT);
    }

    /** Waits until the second server has applied all changes of the first. */
    public void awaitReplicated() {
        awaitReplicated(first, second);
    }

    private void awaitReplicated(SqlServer primary, SqlServer replica) {
        if (isPostgreSql()) {
            String hasApplied = "SELECT (pg_last_wal_replay_lsn() >= '"
                    + run(primary, "SELECT pg_current_wal_flush_lsn()") + "')::INT";
            Await.until(() -> run(replica, hasApplied).equals("1"), TIMEOUT, replica + " to catch up");
        } else {
            BinlogReplication.awaitReplicated(primary, replica);
        }
    }

    /**
     * On MySQL and MariaDB: stops the second server from receiving changes. It then lags, or with semi-synchronous
     * replication, commits wait.
     */
    public void stallReplica() {
        run(second, "STOP REPLICA IO_THREAD");
    }

    /** Undoes {@link #stallReplica}. */
    public void resumeReplica() {
        run(second, "START REPLICA IO_THREAD");
    }

    /** On MySQL and MariaDB: whether a commit of the first server is waiting for its semi-synchronous replica. */
    public boolean hasWaitingCommit() {
        return BinlogReplication.semiSyncStatus(first, "wait_sessions") > 0;
    }

    /**
     * On MySQL and MariaDB: kills the first server, promotes the second, and leads new connections to it. The second
     * server first applies all changes that it has received. The others are lost.
     */
    public void failOver() {
        first.kill9();
        stallReplica();
        BinlogReplication.awaitReceivedApplied(second);
        run(second, "STOP REPLICA", "SET GLOBAL read_only = 0");
        leadTo(second);
    }

    /** Makes the first server read-only, and then promotes the second. The address does not change its target. */
    public void promote() {
        if (isPostgreSql()) {
            run(first, "ALTER SYSTEM SET default_transaction_read_only = on", "SELECT pg_reload_conf()");
            Await.until(() -> run(first, "SHOW transaction_read_only").equals("on"), TIMEOUT, first + " to reload");
            awaitReplicated();
            run(second, "SELECT pg_promote()");
        } else {
            run(first, "SET GLOBAL read_only = 1");
            awaitReplicated();
            run(second, "STOP REPLICA", "SET GLOBAL read_only = 0");
        }
    }

    /**
     * Promotes the second server as the manual says. The application first loses its access to the first server, which
     * can therefore {@link #rejoin}. The address does not change its target.
     */
    public void fenceAndPromote() {
        if (isPostgreSql()) {
            Path data = Path.of(run(first, "SHOW data_directory"));
            awaitReplicated(); // a shutdown waits only for a standby that is connected
            first.stop();
            run(second, "SELECT pg_promote()");
            try {
                Files.createFile(data.resolve("standby.signal"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        } else {
            run(first, "SET sql_log_bin = 0", "ALTER USER " + ACCOUNT + " ACCOUNT LOCK");
            Await.until(this::endApplicationsConnections, TIMEOUT, first + " to end its connections");
            promote();
        }
    }

    /** Returns true if there were none. */
    private boolean endApplicationsConnections() {
        String ids = run(
                first,
                "SELECT COALESCE(GROUP_CONCAT(id), '') FROM information_schema.processlist WHERE user = '" + ACCOUNT
                        + "'");
        return ids.isEmpty()
                || SetUpSql.run(first.jdbcUrl(""), "Could not end the connections to " + first, connection -> {
                    for (String id : ids.split(",", -1)) {
                        try (Statement statement = connection.createStatement()) {
                            statement.execute("KILL " + id);
                        } catch (SQLException e) {
                            if (e.getErrorCode() != NO_SUCH_CONNECTION) {
                                throw e;
                            }
                        }
                    }
                    return false;
                });
    }

    /**
     * Makes the first server a replica of the second, after {@link #fenceAndPromote}. Waits until it has caught up.
     *
     * @throws IllegalStateException if it does not catch up, or has transactions that the second server lacks
     */
    public void rejoin() {
        if (isPostgreSql()) {
            first.restart();
            run(
                    first,
                    "ALTER SYSTEM SET primary_conninfo = 'host=127.0.0.1 port=%d user=%s password=%s'"
                            .formatted(second.port(), PostgreSqlServer.USER, PostgreSqlServer.PASSWORD),
                    "SELECT pg_reload_conf()");
        } else {
            BinlogReplication.follow(first, second);
            run(first, "SET sql_log_bin = 0", "ALTER USER " + ACCOUNT + " ACCOUNT UNLOCK");
        }
        awaitReplicated(second, first);
        if (first instanceof MySqlServer) { // the others do not follow a primary that lacks their position
            String errant = run(
                    second, "SELECT GTID_SUBTRACT('" + run(first, "SELECT @@gtid_executed") + "', @@gtid_executed)");
            if (!errant.isEmpty()) {
                throw new IllegalStateException(first + " has errant transactions: " + errant);
            }
        }
    }

    /** Leads new connections to one of the two servers. Open connections stay where they are. */
    public void leadTo(SqlServer server) {
        network.redirect(server.port());
    }

    /**
     * Ends the connections that lead through the address to one of the two servers. That includes connections that are
     * still logging in, which the server's own list of sessions would miss.
     */
    public void endConnectionsTo(SqlServer server) {
        network.endConnectionsTo(server.port());
    }

    /** Promotes the second server, and leads new connections to it. */
    public void switchOver() {
        promote();
        leadTo(second);
    }

    private boolean isPostgreSql() {
        return first instanceof PostgreSqlServer;
    }

    /** Returns the first value of the last query. */
    static String run(SqlServer server, String... statements) {
        return SetUpSql.run(server.jdbcUrl(""), "Could not configure " + server, connection -> {
            String value = "";
            try (Statement statement = connection.createStatement()) {
                for (String sql : statements) {
                    if (statement.execute(sql)) {
                        ResultSet rows = statement.getResultSet();
                        value = rows.next() ? String.valueOf(rows.getString(1)) : "";
                    }
                }
            }
            return value;
        });
    }

    @Override
    public void close() {
        try (first;
                second) {
            network.close();
        }
    }
}
