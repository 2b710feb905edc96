package io.coordkit.testkit.server;

import io.coordkit.testkit.internal.SetUpSql;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * A primary database server and its replica behind one address, as with a DNS name or a virtual IP. A test can switch
 * over once. The old primary then stays reachable and keeps its connections, but is read-only and gets no more changes.
 * A test can instead {@linkplain #failOver kill the primary}.
 *
 * <p>MariaDB and {@link #postgreSql()} run as processes, so they need the programs that {@link MariaDbServer} or
 * {@link PostgreSqlServer} names. The others run in containers or as processes, as a single server would.
 *
 * <p>Thread-safe. The servers end in {@link #close()}, or when the JVM exits.
 */
public final class SqlEndpoint implements AutoCloseable {
    private final Replication replication;
    private final SqlServer first;
    private final SqlServer second;
    private final TcpProxy network;
    private volatile SqlServer primary;

    private SqlEndpoint(Replication replication, List<SqlServer> servers) {
        this.replication = replication;
        this.first = servers.get(0);
        this.second = servers.get(1);
        this.primary = first;
        this.network = TcpProxy.to(first.port());
    }

    /** Starts two MariaDB servers, of which the second replicates the binary log of the first. */
    public static SqlEndpoint mariaDb() {
        return mariaDb(new BinlogReplication(false));
    }

    /** As {@link #mariaDb()}, with semi-synchronous replication as {@link #mySqlSemiSync} describes it. */
    public static SqlEndpoint mariaDbSemiSync() {
        return mariaDb(new BinlogReplication(true));
    }

    private static SqlEndpoint mariaDb(BinlogReplication replication) {
        return new SqlEndpoint(replication, replication.startMariaDb()).prepared(replication::begin);
    }

    /** Starts two MySQL servers with GTIDs, of which the second replicates the binary log of the first. */
    public static SqlEndpoint mySql() {
        return mySql(new BinlogReplication(false));
    }

    /**
     * As {@link #mySql()}, but each commit of the first server waits until the second has received it, practically
     * without a timeout. The second server waits for nobody after its promotion. Neither does the first after a
     * restart, except with {@link #restartPrimary}.
     */
    public static SqlEndpoint mySqlSemiSync() {
        return mySql(new BinlogReplication(true));
    }

    private static SqlEndpoint mySql(BinlogReplication replication) {
        return new SqlEndpoint(replication, replication.startMySql()).prepared(replication::begin);
    }

    /** Starts a PostgreSQL server and an asynchronous streaming standby. */
    public static SqlEndpoint postgreSql() {
        return new SqlEndpoint(new StreamingReplication(), PostgreSqlServer.startProcessPair());
    }

    /** Starts a PostgreSQL server and a synchronous standby, which waits for nobody after its promotion. */
    public static SqlEndpoint postgreSqlSynchronous() {
        return new SqlEndpoint(new StreamingReplication(), PostgreSqlServer.startPair())
                .prepared((primary, standby) -> StreamingReplication.enableSynchronous(primary));
    }

    private SqlEndpoint prepared(BiConsumer<SqlServer, SqlServer> preparation) {
        try {
            preparation.accept(first, second);
            return this;
        } catch (RuntimeException e) {
            close();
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

    /** The first server, or the second after its promotion. */
    public SqlServer primary() {
        return primary;
    }

    /**
     * Creates a database before the switchover, and returns its JDBC URL at the one address. On MySQL and MariaDB, the URL has an
     * ordinary account, because an administrator can write to a read-only server.
     */
    public String createDatabase(String name) {
        String url = first.createDatabase(name).replace(first.address(), network.address());
        return replication.grantAccess(first, name, url);
    }

    /** Waits until the second server has applied all changes of the first. */
    public void awaitReplicated() {
        replication.awaitReplicated(first, second);
    }

    /** Stops the second server from receiving changes. It then lags, or if it is synchronous, commits wait. */
    public void stallReplica() {
        replication.stall(second);
    }

    /** Undoes {@link #stallReplica}. */
    public void resumeReplica() {
        replication.resume(second, first);
    }

    /** Whether a commit of the first server is waiting for its synchronous or semi-synchronous replica. */
    public boolean hasWaitingCommit() {
        return replication.hasWaitingCommit(first);
    }

    /** Kills the {@link #primary} and restarts it. If it has a replica, waits until that follows it again. */
    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    public void restartPrimary() {
        if (primary == first) {
            first.restart();
            replication.afterRestart(first, second);
        } else {
            replication.forgetPrimary(second);
            second.restart();
        }
    }

    /**
     * Kills the first server, promotes the second, and leads new connections to it. The second server first applies all
     * changes that it has received. The others are lost.
     */
    public void failOver() {
        first.kill9();
        promoteSecond();
        leadTo(second);
    }

    /** Makes the first server read-only, and then promotes the second. The address does not change its target. */
    public void promote() {
        replication.demote(first, second);
        promoteSecond();
    }

    /**
     * Promotes the second server as the manual says. The application first loses its access to the first server, which
     * can therefore {@link #rejoin}. The address does not change its target.
     */
    public void fenceAndPromote() {
        replication.fence(first, second);
        promoteSecond();
    }

    private void promoteSecond() {
        replication.promote(second);
        primary = second;
    }

    /**
     * Makes the first server a replica of the second, after {@link #fenceAndPromote}. Waits until it has caught up.
     *
     * @throws IllegalStateException if it does not catch up, or has transactions that the second server lacks
     */
    public void rejoin() {
        replication.rejoin(first, second);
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
