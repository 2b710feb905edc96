package io.coordkit.testkit.server;

import io.coordkit.testkit.internal.SetUpSql;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;

/** The replication of MySQL and MariaDB, whose statements and names differ. */
final class BinlogReplication {
    /** As in the manual's recipe. A server that creates its data loads no plugins, so their options are loose. */
    static final List<String> SEMI_SYNC_OF_MYSQL = List.of(
            "--plugin-load-add=semisync_source.so",
            "--plugin-load-add=semisync_replica.so",
            "--loose-rpl-semi-sync-replica-enabled=ON",
            "--loose-rpl-semi-sync-source-timeout=4294967295");

    static final List<String> SEMI_SYNC_OF_MARIADB = List.of(
            "--rpl-semi-sync-slave-enabled=ON",
            "--rpl-semi-sync-master-timeout=4294967295",
            "--rpl-semi-sync-master-wait-point=AFTER_SYNC");

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private BinlogReplication() {}

    static void follow(SqlServer replica, SqlServer primary) {
        String source = replica instanceof MySqlServer
                ? "CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = %d, SOURCE_USER = 'root',"
                        + " SOURCE_PASSWORD = '%s', SOURCE_AUTO_POSITION = 1, GET_SOURCE_PUBLIC_KEY = 1"
                : "CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = %d, MASTER_USER = 'root',"
                        + " MASTER_PASSWORD = '%s', MASTER_USE_GTID = current_pos";
        SqlEndpoint.run(replica, source.formatted(primary.port(), primary.credential("password")), "START REPLICA");
    }

    /** Only the primary gets this setting. On a replica, it would make the applier wait for a replica of its own. */
    static void enableSemiSync(SqlServer primary) {
        SqlEndpoint.run(primary, "SET GLOBAL " + semiSync(primary, "enabled") + " = ON");
        Await.until(() -> semiSyncStatus(primary, "clients") > 0, TIMEOUT, "a semi-synchronous replica of " + primary);
    }

    /** Returns a number such as that of {@code wait_sessions}; 0 without semi-synchronous replication. */
    static long semiSyncStatus(SqlServer primary, String end) {
        String value = column(primary, "SHOW GLOBAL STATUS LIKE '" + semiSync(primary, end) + "'", "Value");
        return value.isEmpty() ? 0 : Long.parseLong(value);
    }

    private static String semiSync(SqlServer server, String end) {
        return (server instanceof MySqlServer ? "rpl_semi_sync_source_" : "rpl_semi_sync_master_") + end;
    }

    /** Waits until a replica has applied its relay log. It acknowledges a commit before it applies it. */
    static void awaitReceivedApplied(SqlServer replica) {
        boolean isMySql = replica instanceof MySqlServer;
        awaitApplied(replica, column(replica, "SHOW REPLICA STATUS", isMySql ? "Retrieved_Gtid_Set" : "Gtid_IO_Pos"));
    }

    /** Waits until a replica has applied all that its primary has committed. */
    static void awaitReplicated(SqlServer primary, SqlServer replica) {
        String position = primary instanceof MySqlServer ? "@@gtid_executed" : "@@gtid_binlog_pos";
        awaitApplied(replica, SqlEndpoint.run(primary, "SELECT " + position));
    }

    private static void awaitApplied(SqlServer replica, String gtids) {
        String function = replica instanceof MySqlServer ? "WAIT_FOR_EXECUTED_GTID_SET" : "MASTER_GTID_WAIT";
        String hasApplied = "SELECT " + function + "('" + gtids + "', 1) = 0";
        Await.until(() -> SqlEndpoint.run(replica, hasApplied).equals("1"), TIMEOUT, replica + " to catch up");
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
