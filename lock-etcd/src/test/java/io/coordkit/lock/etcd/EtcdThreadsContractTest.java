package io.coordkit.lock.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.LockThreadsContract;
import io.coordkit.testkit.server.Servers;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class EtcdThreadsContractTest extends LockThreadsContract {
    @RegisterExtension
    static final BaseLine BASE_LINE =
            EtcdResidue.baseLine(() -> List.of(Servers.shared().etcd()), () -> EtcdThreadsContractTest.inspector);

    private static EtcdInspector inspector;

    @BeforeAll
    static void start() {
        inspector = EtcdInspector.of(Servers.shared().etcd());
    }

    @AfterAll
    static void stop() {
        inspector.close();
    }

    @Override
    protected LockBackend openBackend() {
        return EtcdLockBackend.connect("etcd://" + Servers.shared().etcd().address(), Settings.NONE);
    }

    @Test
    void L38_unclosedClient_isDetected() throws Exception {
        try (LockClient client =
                        EtcdLocks.connect("etcd://" + Servers.shared().etcd().address());
                Hold hold = client.mutex("seen").acquire(patience())) {
            assertThat(hold.isHeld()).isTrue();
            assertThat(BASE_LINE.left()).containsOnlyKeys("threads", "connections", "keys", "leases");
        }
    }
}
