package io.coordkit.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.internal.LockRestartCases;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.TestServer;
import org.junit.jupiter.api.Test;

/** The effect of kill -9 on locks if Redis has no persistence. */
class RedisRestartTest extends LockRestartCases {
    @Override
    protected TestServer startServer() {
        return RedisServer.start();
    }

    @Override
    protected LockClient connect(LockOptions options) {
        return RedisLocks.connect(((RedisServer) server).uri(), options, CoordObserver.NONE);
    }

    @Test
    void tokenAfterAForgottenHold_isGreater() throws Exception {
        Hold held = client.mutex("sku").acquire(MAX_WAIT);
        server.kill9();
        server.restart();
        assertThat(nextToken()).isGreaterThan(held.token());
    }
}
