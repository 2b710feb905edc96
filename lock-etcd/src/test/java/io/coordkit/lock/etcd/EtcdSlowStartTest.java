package io.coordkit.lock.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.EtcdServer;
import io.coordkit.testkit.server.TcpProxy;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@CoordkitServers
class EtcdSlowStartTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @Test
    void start_waitsTenSecondsForItsFirstAnswer(EtcdServer etcd) throws Exception {
        try (TcpProxy proxy = TcpProxy.to(etcd.port())) {
            String uri = "etcd://" + proxy.address();
            EtcdLocks.connect(uri).close(); // loads the classes, so that the next start asks at once
            proxy.cut();
            SharedTimer.after(Duration.ofSeconds(10), proxy::mend);
            try (LockClient locks = EtcdLocks.connect(uri);
                    Hold hold = locks.mutex("slow-start").acquire(LONG)) {
                assertThat(hold.isHeld()).isTrue();
            }
        }
    }
}
