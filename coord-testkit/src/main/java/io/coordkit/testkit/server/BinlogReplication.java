package io.coordkit.testkit.server;

import static io.coordkit.testkit.server.SqlEndpoint.run;

import io.coordkit.testkit.internal.ServerTimeoutException;
import io.coordkit.testkit.internal.SetUpSql;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The replication of MySQL and MariaDB, whose statements and names differ. */
final class BinlogReplication implements Replication {
    /** As in the manual's recipe. A server that creates its data loads no plugins, so their options are loose. */
    private static final List<String> SEMI_SYNC_OF_MYSQL = List.of(
            "--plugin-load-add=semisync_source.so",
            "--plugin-load-add=semisync_replica.so",
            "--loose-rpl-semi-sync-replica-enabled=ON",
            "--loose-rpl-semi-sync-source-timeout=4294967295");

    private static final List<String> SEMI_SYNC_OF_MARIADB = List.of(
            "--rpl-semi-sync-slave-enabled=ON",
            "--rpl-semi-sync-master-timeout=4294967295",
            "--rpl-semi-sync-master-wait-point=AFTER_SYNC");

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String ACCOUNT = "application";
    private static final int NO_SUCH_CONNECTION = 1094;

    private final boolean isSemiSync;

    BinlogReplication(boolean isSemiSync) {
        this.isSemiSync = isSemiSync;
    }

    List<SqlServer> startMySql() {
        return MySqlServer.startPair(
                id -> options(id, SEMI_SYNC_OF_MYSQL, "--gtid-mode=ON", "--enforce-gtid-consistency=ON"));
    }

    List<SqlServer> startMariaDb() {
        return HostedServer.forEach(
                List.of(1, 2),
                id -> MariaDbServer.startProcess(
                        options(id, SEMI_SYNC_OF_MARIADB, "--sync-binlog=1", "--log-slave-updates")));
    }

    private String[] options(int id, List<String> semiSync, String... others) {
        List<String> binlog = List.of("--log-bin=bin", "--server-id=" + id);
        return Stream.of(binlog, List.of(others), isSemiSync ? semiSync : List.<String>of())
                .flatMap(List::stream)
                .toArray(String[]::new);
    }

    /** Gives two new servers their roles. */
    void begin(SqlServer primary, SqlServer replica) {
        run(primary, "CREATE USER " + account(primary) + " IDENTIFIED BY '" + primary.credential("password") + "'");
        if (primary instanceof MySqlServer) {
            run(primary, "GRANT XA_RECOVER_ADMIN ON *.* TO " + ACCOUNT);
        }
        run(replica, "SET GLOBAL read_only = 1");
        follow(replica, primary);
        awaitReplicated(primary, replica);
        enableSemiSync(primary);
    }

    /** In a container with published ports, MySQL sees its clients at another address. */
    private static String account(SqlServer server) {
        return server instanceof MySqlServer ? ACCOUNT : ACCOUNT + "@'127.0.0.1'";
    }

    private static void follow(SqlServer replica, SqlServer primary) {
        String source = replica instanceof MySqlServer
                ? "CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = %d, SOURCE_USER = 'root',"
                        + " SOURCE_PASSWORD = '%s', SOURCE_AUTO_POSITION = 1, GET_SOURCE_PUBLIC_KEY = 1"
                : "CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = %d, MASTER_USER = 'root',"
                        + " MASTER_PASSWORD = '%s', MASTER_USE_GTID = current_pos";
        run(replica, source.formatted(primary.port(), primary.credential("password")), "START REPLICA");
    }

    /** Only the primary gets this setting. On a replica, it would make the applier wait for a replica of its own. */
    private void enableSemiSync(SqlServer primary) {
        if (isSemiSync) {
            run(primary, "SET GLOBAL " + semiSync(primary, "enabled") + " = ON");
            Await.until(
                    () -> semiSyncStatus(primary, "clients") > 0, TIMEOUT, "a semi-synchronous replica of " + primary);
        }
    }

    /** Returns a number such as that of {@code wait_sessions}; 0 without semi-synchronous replication. */
    private static long semiSyncStatus(SqlServer primary, String end) {
        String value = column(primary, "SHOW GLOBAL STATUS LIKE '" + semiSync(primary, end) + "'", "Value");
        return value.isEmpty() ? 0 : Long.parseLong(value);
    }

    private static String semiSync(SqlServer server, String end) {
        return (server instanceof MySqlServer ? "rpl_semi_sync_source_" : "rpl_semi_sync_master_") + end;
    }

    /** The account is an ordinary one, because an administrator can write to a read-only server. */
    @Override
    public String grantAccess(SqlServer primary, String database, String url) {
        run(primary, "GRANT ALL ON " + database + ".* TO " + account(primary));
        return url.replace("user=root", "user=" + ACCOUNT);
    }

    @Override
    public void awaitReplicated(SqlServer primary, SqlServer replica) {
        String position = primary instanceof MySqlServer ? "@@gtid_executed" : "@@gtid_binlog_pos";
        awaitApplied(replica, run(primary, "SELECT " + position));
    }

    private static void awaitApplied(SqlServer replica, String gtids) {
        String function = replica instanceof MySqlServer ? "WAIT_FOR_EXECUTED_GTID_SET" : "MASTER_GTID_WAIT";
        String hasApplied = "SELECT " + function + "('" + gtids + "', 1) = 0";
        try {
            Await.until(
                    () -> run(replica, hasApplied).equals("1") || rejectErrors(replica),
                    TIMEOUT,
                    replica + " to catch up");
        } catch (ServerTimeoutException e) {
            rejectLockWait(replica, e);
            throw e;
        }
    }

    /** An applier that waits for a prepared branch reports no error for many minutes. */
    private static void rejectLockWait(SqlServer replica, Exception failure) {
        String waiting =
                run(replica, "SELECT trx_query FROM information_schema.innodb_trx WHERE trx_state = 'LOCK WAIT'");
        if (!waiting.isEmpty()) {
            throw new IllegalStateException(
                    replica + " waits for a row lock in '" + waiting + "'. Its first prepared branch is '"
                            + column(replica, "XA RECOVER", "data") + "'",
                    failure);
        }
    }

    /** Returns false, or throws if the replica has stopped at a change that it cannot apply. */
    private static boolean rejectErrors(SqlServer replica) {
        String error = column(replica, "SHOW REPLICA STATUS", "Last_SQL_Error");
        if (!error.isEmpty()) {
            throw new IllegalStateException(replica + " cannot apply a change: " + error);
        }
        return false;
    }

    @Override
    public void stall(SqlServer replica) {
        run(replica, "STOP REPLICA IO_THREAD");
    }

    @Override
    public void resume(SqlServer replica, SqlServer primary) {
        run(replica, "START REPLICA IO_THREAD");
    }

    /** The replica would reconnect only after a minute. */
    @Override
    public void afterRestart(SqlServer primary, SqlServer replica) {
        stall(replica);
        resume(replica, primary);
        enableSemiSync(primary);
        awaitReplicated(primary, replica);
    }

    @Override
    public boolean hasWaitingCommit(SqlServer primary) {
        return semiSyncStatus(primary, "wait_sessions") > 0;
    }

    /** A replica acknowledges a commit before it applies it. */
    @Override
    public void promote(SqlServer replica) {
        stall(replica);
        boolean isMySql = replica instanceof MySqlServer;
        awaitApplied(replica, column(replica, "SHOW REPLICA STATUS", isMySql ? "Retrieved_Gtid_Set" : "Gtid_IO_Pos"));
        run(replica, "STOP REPLICA", "SET GLOBAL read_only = 0");
    }

    @Override
    public void forgetPrimary(SqlServer promoted) {
        run(promoted, "RESET REPLICA ALL");
    }

    @Override
    public void demote(SqlServer primary, SqlServer replica) {
        run(primary, "SET GLOBAL read_only = 1");
        awaitReplicated(primary, replica);
    }

    @Override
    public void fence(SqlServer primary, SqlServer replica) {
        run(primary, "SET sql_log_bin = 0", "ALTER USER " + account(primary) + " ACCOUNT LOCK");
        Await.until(() -> endApplicationsConnections(primary), TIMEOUT, primary + " to end its connections");
        demote(primary, replica);
    }

    /** Returns true if there were none. */
    private static boolean endApplicationsConnections(SqlServer server) {
        String ids = run(
                server,
                "SELECT COALESCE(GROUP_CONCAT(id), '') FROM information_schema.processlist WHERE user = '" + ACCOUNT
                        + "'");
        return ids.isEmpty()
                || SetUpSql.run(server.jdbcUrl(""), "Could not end the connections to " + server, connection -> {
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

    @Override
    public void rejoin(SqlServer fenced, SqlServer primary) {
        follow(fenced, primary);
        run(fenced, "SET sql_log_bin = 0", "ALTER USER " + account(fenced) + " ACCOUNT UNLOCK");
        awaitReplicated(primary, fenced);
        if (fenced instanceof MySqlServer) { // MariaDB does not follow a primary that lacks its position
            String errant = run(
                    primary, "SELECT GTID_SUBTRACT('" + run(fenced, "SELECT @@gtid_executed") + "', @@gtid_executed)");
            if (!errant.isEmpty()) {
                throw new IllegalStateException(fenced + " has errant transactions: " + errant);
            }
        }
    }

    private static String column(SqlServer server, String query, String column) {
        return SetUpSql.run(server.jdbcUrl(""), "Could not read the state of " + server, connection -> {
            try (Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery(query)) {
                return rows.next() ? rows.getString(column) : "";
            }
        });
    }
}
