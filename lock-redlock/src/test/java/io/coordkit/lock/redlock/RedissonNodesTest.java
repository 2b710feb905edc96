package io.coordkit.lock.redlock;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.server.RedisServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Nodes that are reached through Redisson clients of the caller. */
class RedissonNodesTest {
    private static final RedlockOptions OPTIONS = new RedlockOptions(ofSeconds(20), ofSeconds(5));
    private static final Duration MAX_WAIT = ofSeconds(20);

    private static TestNodes nodes;

    @BeforeAll
    static void start() {
        nodes = TestNodes.startReady(3, OPTIONS);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @Test
    void callersRedissons_areUsedAndLeftOpen() throws Exception {
        List<RedissonClient> clients = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            clients.add(client(nodes.server(i)));
        }
        try (LockClient locks = RedlockLocks.using(
                        clients, OPTIONS, LockOptions.DEFAULTS.withTtl(OPTIONS.maxTtl()), CoordObserver.NONE);
                LockClient others = nodes.openClient();
                Hold hold = locks.mutex("mine").acquire(MAX_WAIT)) {
            assertThat(others.mutex("mine").tryAcquire()).isEmpty();
            hold.check();
        }
        for (RedissonClient client : clients) {
            assertThat(client.isShutdown()).isFalse();
            assertThat(client.getKeys().count()).isPositive();
            client.shutdown();
        }
    }

    private static RedissonClient client(RedisServer server) {
        Config config = new Config();
        config.setThreads(2).setNettyThreads(2);
        config.useSingleServer()
                .setAddress(server.uri())
                .setConnectionMinimumIdleSize(1)
                .setConnectionPoolSize(4)
                .setSubscriptionConnectionMinimumIdleSize(0);
        return Redisson.create(config);
    }
}
