package io.coordkit.id.segment;

import static io.coordkit.id.segment.LoadedInstance.SEGMENT;
import static io.coordkit.id.segment.LoadedInstance.SNOWFLAKE;
import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.coordkit.Coordkit;
import io.coordkit.internal.sql.CommitRisk;
import io.coordkit.internal.sql.MySqlReplication;
import io.coordkit.internal.sql.Statements;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.SqlEndpoint;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The primary is killed while instances draw IDs. Also proves the manual's recipe for semi-synchronous replication. */
@CoordkitServers
abstract class FailoverCases {
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);
    private static final int INSTANCES = 3;

    private final MysqlDataSource database = new MysqlDataSource();
    private final List<LoadedInstance> instances = new ArrayList<>();
    private final AtomicInteger noticedLosses = new AtomicInteger();

    abstract SqlEndpoint semiSynchronous();

    abstract SqlEndpoint asynchronous();

    /** Whether an account without the privilege {@code PROCESS} can see that there are replicas. */
    abstract boolean showsReplicasToAll();

    @Test
    void withSemiSynchronousReplication_noIdIsIssuedTwice() throws SQLException {
        try (SqlEndpoint servers = semiSynchronous()) {
            prepare(servers);
            String admin = servers.first().jdbcUrl("shop");
            setWaitPoint(admin, "AFTER_COMMIT");
            assertThat(startupWarnings(admin)).singleElement().asString().contains("_wait_point = AFTER_SYNC");
            setWaitPoint(admin, "AFTER_SYNC");
            assertThat(startupWarnings(admin)).isEmpty();

            failOverUnderLoad(servers);

            assertThat(duplicates(SEGMENT)).isEmpty();
            assertThat(duplicates(SNOWFLAKE)).isEmpty();
            assertThat(noticedLosses).hasValue(0);
        }
    }

    @Test
    @Tag("topology")
    void withALaggingAsynchronousReplica_theStartupWarns_andNoIdIsIssuedTwice() throws SQLException {
        try (SqlEndpoint servers = asynchronous()) {
            prepare(servers);
            assertThat(startupWarnings(servers.first().jdbcUrl("shop")))
                    .singleElement()
                    .asString()
                    .contains("only asynchronous replicas", "semi-synchronous");
            assertThat(startupWarnings(database.getUrl())).hasSize(showsReplicasToAll() ? 1 : 0);

            failOverUnderLoad(servers);

            assertThat(duplicates(SEGMENT)).isEmpty();
            assertThat(duplicates(SNOWFLAKE)).isEmpty();
        }
    }

    /** Leaves a released worker ID for each instance, so that none has to wait before the failover. */
    private void prepare(SqlEndpoint servers) {
        database.setUrl(servers.createDatabase("shop"));
        Stream.generate(() -> LoadedInstance.open(database, "500ms", CoordObserver.NONE))
                .limit(INSTANCES)
                .toList()
                .forEach(Coordkit::close);
        servers.awaitReplicated();
    }

    /** One instance starts before the replica stalls, one during the stall, and one after the failover. */
    private void failOverUnderLoad(SqlEndpoint servers) {
        try {
            start().awaitMore(MAX_WAIT);
            servers.stallReplica();
            LoadedInstance second = start();
            Patiently.await(
                    "commits wait, or are acknowledged without the replica",
                    MAX_WAIT,
                    () -> servers.hasWaitingCommit() || second.hasIssuedSome());
            servers.failOver();
            start();
            instances.forEach(instance -> instance.awaitMore(MAX_WAIT));
        } finally {
            instances.forEach(LoadedInstance::close);
        }
    }

    private LoadedInstance start() {
        LoadedInstance instance = new LoadedInstance(database, event -> {
            if (event instanceof CoordEvent.IdCounterWentBack) {
                noticedLosses.incrementAndGet();
            }
        });
        instances.add(instance);
        return instance;
    }

    private List<Long> duplicates(String tag) {
        Set<Long> seen = new HashSet<>();
        return instances.stream()
                .flatMap(instance -> instance.issued(tag).stream())
                .filter(id -> !seen.add(id))
                .toList();
    }

    private static void setWaitPoint(String url, String value) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            Statements sql = Statements.on(connection);
            sql.execute("SET GLOBAL " + MySqlReplication.read(sql).name("wait_point") + " = " + value);
        }
    }

    private static List<String> startupWarnings(String url) throws SQLException {
        List<String> warnings = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(url)) {
            Statements sql = Statements.on(connection);
            CommitRisk.warn(sql.dialect().checkDurability(sql, "shop"), warnings::add);
        }
        return warnings;
    }
}
