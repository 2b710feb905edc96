package io.coordkit.lock.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.LockThreadsContract;
import io.coordkit.testkit.server.Servers;
import io.coordkit.zookeeper.internal.ZooKeeperAddress;
import java.time.Duration;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("platform")
class ZooKeeperThreadsContractTest extends LockThreadsContract {
    @RegisterExtension
    static final BaseLine BASE_LINE = ZooKeeperResidue.baseLine(
            () -> List.of(Servers.shared().zooKeeper()), () -> ZooKeeperThreadsContractTest.admin);

    private static CuratorFramework admin;

    @BeforeAll
    static void start() {
        admin = Nodes.curator(Servers.shared().zooKeeper().address(), Duration.ofSeconds(90));
    }

    @AfterAll
    static void stop() {
        admin.close();
    }

    @Override
    protected LockBackend openBackend() {
        return ZooKeeperLockBackend.open(
                ZooKeeperAddress.parse("zk://" + Servers.shared().zooKeeper().address()),
                LockOptions.DEFAULTS.ttl(),
                Settings.NONE,
                false);
    }

    @Test
    void L38_unclosedClient_isDetected() throws Exception {
        try (LockClient client = ZooKeeperLocks.connect(
                        "zk://" + Servers.shared().zooKeeper().address());
                Hold hold = client.mutex("seen").acquire(patience())) {
            assertThat(hold.isHeld()).isTrue();
            assertThat(BASE_LINE.left()).containsOnlyKeys("threads", "connections", "sessions", "nodes");
        }
    }
}
