package io.coordkit.lock.etcd;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.internal.LockRestartCases;
import io.coordkit.testkit.server.EtcdServer;
import io.coordkit.testkit.server.TestServer;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The effect on locks when a single etcd is killed, with or without its data, or is paused. */
class EtcdRestartTest extends LockRestartCases {
    @Override
    protected TestServer startServer() {
        return EtcdServer.start();
    }

    @Override
    protected LockClient connect(LockOptions options) {
        return EtcdLocks.connect("etcd://" + server.address(), options, CoordObserver.NONE);
    }

    @Test
    void hold_survivesShortRestart() throws Exception {
        try (LockClient withLongTtl = connect(ofSeconds(60));
                LockClient other = connect(ofSeconds(60))) {
            Hold held = withLongTtl.mutex("sku").acquire(MAX_WAIT);
            CompletableFuture<Hold> waiting = waitingIn(other);
            server.kill9();
            server.restart();
            held.check();
            assertThat(waiting).isNotDone();
            held.close();
            try (Hold next = get(waiting)) {
                assertThat(next.token()).isGreaterThan(held.token());
            }
        }
    }
}
