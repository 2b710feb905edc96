package io.coordkit.lock.zookeeper;

import static java.time.Duration.ofNanos;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.internal.LockRestartCases;
import io.coordkit.testkit.server.TestServer;
import io.coordkit.testkit.server.ZooKeeperServer;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The effect on locks when the only server is killed, restarted or paused. */
@Tag("platform")
class ZooKeeperRestartTest extends LockRestartCases {
    @Override
    protected TestServer startServer() {
        return ZooKeeperServer.start();
    }

    @Override
    protected LockClient connect(LockOptions options) {
        return ZooKeeperLocks.connect("zk://" + server.address(), options, CoordObserver.NONE);
    }

    @Test
    void client_closesWhileServerIsDeadOrPaused() throws Exception {
        for (boolean dead : new boolean[] {false, true}) {
            LockClient closing = connect(TTL);
            Hold held = closing.mutex("sku" + dead).acquire(MAX_WAIT);
            if (dead) {
                server.kill9();
            } else {
                server.pause();
            }
            long start = System.nanoTime();
            closing.close();
            Duration took = ofNanos(System.nanoTime() - start);
            System.out.println("closed in " + took.toMillis() + " ms, TTL " + TTL);
            assertThat(took).isLessThan(TTL.multipliedBy(10));
            assertThat(held.isHeld()).isFalse();
            if (dead) {
                server.restart();
            } else {
                server.resume();
            }
            client.mutex("sku" + dead).acquire(MAX_WAIT).close();
        }
    }
}
