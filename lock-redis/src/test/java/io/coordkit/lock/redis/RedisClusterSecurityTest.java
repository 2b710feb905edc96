package io.coordkit.lock.redis;

import io.coordkit.testkit.lock.RedisSecurityCases;
import io.coordkit.testkit.server.RedisCluster;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** A cluster with a user for locks, whose servers also use TLS among each other. */
@Tag("topology")
class RedisClusterSecurityTest extends RedisSecurityCases {
    private static RedisCluster cluster;

    @BeforeAll
    static void start() {
        cluster = RedisCluster.startTls(certificates());
        cluster.servers().forEach(server -> admit(server, RedisSecurityTest.RIGHTS + " +cluster"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Override
    protected String uri(boolean tls, String credentials) {
        return (tls ? "rediss+cluster://" : "redis+cluster://") + credentials + "@" + String.join(",", addresses());
    }

    /** Two of the servers, which is enough to find the others. */
    @Override
    protected List<String> addresses() {
        return Stream.of(cluster.uri().replace("rediss+cluster://", "").split(",", -1))
                .limit(2)
                .toList();
    }
}
