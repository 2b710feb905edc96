package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.sql.CommitRisk;
import io.coordkit.internal.sql.Statements;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.SqlEndpoint;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@CoordkitServers
class DoctorReplicationTest {
    private static final String CHECK = "replication";

    @Test
    void onMariaDb() throws SQLException {
        try (SqlEndpoint servers = SqlEndpoint.mariaDbSemiSync()) {
            String url = servers.createDatabase("shop");
            eachWeakness_isFound(servers, url, "master", "slave");

            doctor(url).has("warning", CHECK, "only asynchronous replicas", "\"remedy\":\"Use semi-synchronous");
            try (Connection connection = DriverManager.getConnection(url)) {
                List<String> atStartup = new ArrayList<>();
                Statements sql = Statements.on(connection);
                CommitRisk.warn(sql.dialect().checkDurability(sql, "shop"), atStartup::add);
                assertThat(atStartup).singleElement().asString().contains("only asynchronous replicas");
            }
        }
    }

    @Test
    @Tag("topology")
    void onMySql_whichHidesAsynchronousReplicasWithoutAPrivilege() throws SQLException {
        try (SqlEndpoint servers = SqlEndpoint.mySqlSemiSync()) {
            String url = servers.createDatabase("shop");
            eachWeakness_isFound(servers, url, "source", "replica");

            doctor(url).has("unchecked", CHECK, "PROCESS");
            run(servers, "GRANT PROCESS ON *.* TO application");
            doctor(url).has("warning", CHECK, "only asynchronous replicas");
            doctor(servers.second().jdbcUrl("shop")).has("ok", CHECK, "no replicas");
        }
    }

    /** Ends with an asynchronous replica. */
    private static void eachWeakness_isFound(SqlEndpoint servers, String url, String source, String replica)
            throws SQLException {
        String set = "SET GLOBAL rpl_semi_sync_" + source;
        doctor(url).has("ok", CHECK, "Commits wait for a replica");

        try (Connection second = DriverManager.getConnection(servers.second().jdbcUrl(""));
                Statement statement = second.createStatement()) {
            statement.execute(set + "_enabled = ON"); // as after a promotion
            doctor(servers.second().jdbcUrl("shop")).has("warning", CHECK, "no semi-synchronous replica");
            statement.execute(set + "_enabled = OFF");
        }

        run(
                servers,
                set + "_timeout = 1000",
                set + "_wait_point = AFTER_COMMIT",
                set + "_wait_no_" + replica + " = OFF");
        doctor(url)
                .has("warning", CHECK, "for 1 s", "Set rpl_semi_sync_" + source + "_timeout")
                .has("warning", CHECK, "Set rpl_semi_sync_" + source + "_wait_point = AFTER_SYNC")
                .has("warning", CHECK, "Set rpl_semi_sync_" + source + "_wait_no_" + replica + " = ON");

        run(servers, set + "_wait_no_" + replica + " = ON");
        servers.stallReplica();
        run(servers, "CREATE TABLE shop.commits_after_the_timeout (n INT)");
        DoctorRun afterTimeout = doctor(url).has("warning", CHECK, "has fallen back");
        assertThat(afterTimeout.findings("warning", "durability")).isEmpty();

        run(servers, set + "_enabled = OFF");
        servers.resumeReplica();
        servers.awaitReplicated();
    }

    /** The name of this sequence has a dot, as Leaf's often have. */
    private static DoctorRun doctor(String url) {
        return DoctorRun.of(Map.of("coordkit.ids.shop.order.type", "segment", "coordkit.ids.shop.order.store", url));
    }

    private static void run(SqlEndpoint servers, String... statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection(servers.first().jdbcUrl(""));
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }
}
