package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.testkit.server.RedisSentinels;
import io.coordkit.testkit.server.Servers;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** The client that Spring Boot creates for several Redis servers. */
@Tag("platform")
class RedisTopologiesTest {

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    private static String nodes(String uri) {
        return URI.create(uri).getAuthority();
    }

    private static ConfigurableApplicationContext start(String... properties) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(Libraries.only(), "coordkit.locks.uri=app:redis", "coordkit.key-prefix=shop")
                .properties(properties)
                .run();
    }

    private static void assertLocks(String address, String... properties) throws InterruptedException {
        try (ConfigurableApplicationContext application = start(properties)) {
            LockClient locks = application.getBean(LockClient.class);
            assertThat(locks.guarantees().backend()).isEqualTo("redis");
            assertThat(application.getBean(CoordkitParts.class).stores().all())
                    .singleElement()
                    .asString()
                    .matches("locks: " + address + ", key prefix shop");
            try (Hold hold = locks.mutex("sku:4711").acquire(Duration.ofMinutes(1))) {
                assertThat(locks.admin().inspect("sku:4711")).isPresent();
                assertThat(hold.token()).isPositive();
            }
        }
    }

    @Test
    void sentinels_nameTheServerWithTheLocks() throws Exception {
        assertLocks(
                "redis\\+sentinel://[^/]+/" + RedisSentinels.MASTER_NAME + "/0",
                "spring.data.redis.sentinel.master=" + RedisSentinels.MASTER_NAME,
                "spring.data.redis.sentinel.nodes="
                        + nodes(Servers.shared().redisSentinels().uri()));
    }

    @Test
    void cluster_hasTheLocks() throws Exception {
        assertLocks(
                "redis\\+cluster://[^/]+",
                "spring.data.redis.cluster.nodes="
                        + nodes(Servers.shared().redisCluster().uri()));
    }

    @Test
    void replicaAcks_needThatManyReplicas() throws Exception {
        String address = "redis\\+cluster://[^/]+";
        String nodes = "spring.data.redis.cluster.nodes="
                + nodes(Servers.shared().redisCluster().uri());
        assertLocks(address, nodes, "coordkit.locks.replica-acks=1");

        try (ConfigurableApplicationContext application = start(nodes, "coordkit.locks.replica-acks=2")) {
            assertThatThrownBy(application.getBean(LockClient.class).mutex("sku:4712")::tryAcquire)
                    .isInstanceOf(LockUnreachableException.class);
        }
    }

    /** Such a list does not tell which server is the primary, and Lettuce does not notice when another one takes over. */
    @Test
    void fixedListOfServers_isRefused_withTheWayOut() {
        assertThatThrownBy(() -> assertLocks("", "spring.data.redis.masterreplica.nodes[0]=127.0.0.1:1"))
                .rootCause()
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("Set coordkit.locks.uri to the address of the primary");
    }
}
