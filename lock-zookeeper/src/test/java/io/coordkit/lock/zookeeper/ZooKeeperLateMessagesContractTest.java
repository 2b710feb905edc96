package io.coordkit.lock.zookeeper;

import io.coordkit.config.Settings;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.late.LockLateMessagesContract;
import io.coordkit.testkit.lock.late.UnreliableNetwork;
import io.coordkit.testkit.server.Servers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("platform")
class ZooKeeperLateMessagesContractTest extends LockLateMessagesContract {
    @RegisterExtension
    static final BaseLine BASE_LINE = ZooKeeperResidue.baseLine(
            () -> List.of(Servers.shared().zooKeeper()), () -> ZooKeeperLateMessagesContractTest.admin);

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
    protected LockBackend openBackend(UnreliableNetwork network) {
        return new ZooKeeperLockProvider()
                .open(
                        "zk://" + network.tcp(Servers.shared().zooKeeper().port()),
                        new Settings("", Map.of("ttl", ttl().toString())));
    }
}
