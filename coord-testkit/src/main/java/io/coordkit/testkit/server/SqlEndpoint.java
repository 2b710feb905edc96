package io.coordkit.testkit.server;

import io.coordkit.testkit.internal.SetUpSql;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * A primary database server and its replica behind one address, as with a DNS name or a virtual IP. A test can switch
 * over once. The old primary then stays reachable and keeps its connections, but is read-only and gets no more changes.
 *
 * <p>Both servers run as processes, so they need the programs that {@link MariaDbServer} or {@link PostgreSqlServer}
 * names.
 *
 * <p>Thread-safe. The servers end in {@link #close()}, or when the JVM exits.
 */
public final class SqlEndpoint implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String ACCOUNT = "application";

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
        SqlEndpoint endpoint = start(
                MariaDbServer.startProcess("--log-bin=bin", "--sync-binlog=1", "--server-id=1"),
                primary -> MariaDbServer.startProcess("--log-bin=bin", "--sync-binlog=1", "--server-id=2"));
        try {
            run(endpoint.first, "CREATE USER " + ACCOUNT + "@'127.0.0.1'");
            run(
                    endpoint.second,
                    "SET GLOBAL read_only = 1",
                    "CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = " + endpoint.first.port()
                            + ", MASTER_USER = 'root', MASTER_USE_GTID = slave_pos",
                    "START SLAVE");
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
     * Creates a database before the switchover, and returns its JDBC URL at the one address. On MariaDB, the URL has an
     * ordinary account, because an administrator can write to a read-only server.
     */
    public String createDatabase(String name) {
        String url = first.createDatabase(name).replace(first.address(), network.address());
        if (isPostgreSql()) {
            return url;
        }
        run(first, "GRANT ALL ON " + name + ".* TO " + ACCOUNT + "@'127.0.0.1'");
        return url.replace("user=root", "user=" + ACCOUNT);
    }

    /** Waits until the second server has applied all changes of the first. */
    public void awaitReplicated() {
        String hasApplied = isPostgreSql()
                ? "SELECT (pg_last_wal_replay_lsn() >= '" + run(first, "SELECT pg_current_wal_flush_lsn()") + "')::INT"
                : "SELECT MASTER_GTID_WAIT('" + run(first, "SELECT @@gtid_binlog_pos") + "', 1) = 0";
        Await.until(() -> run(second, hasApplied).equals("1"), TIMEOUT, second + " to catch up");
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
            run(second, "STOP SLAVE", "SET GLOBAL read_only = 0");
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
    private static String run(SqlServer server, String... statements) {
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
