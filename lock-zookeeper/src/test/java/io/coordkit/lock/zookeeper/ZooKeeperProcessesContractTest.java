package io.coordkit.lock.zookeeper;

import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.LockProcessesContract;
import io.coordkit.testkit.server.Servers;
import java.time.Duration;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("platform")
class ZooKeeperProcessesContractTest extends LockProcessesContract {
    @RegisterExtension
    static final BaseLine BASE_LINE = ZooKeeperResidue.baseLine(
            () -> List.of(Servers.shared().zooKeeper()), () -> ZooKeeperProcessesContractTest.admin);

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
    protected String uri() {
        return "zk://" + Servers.shared().zooKeeper().address();
    }
}
