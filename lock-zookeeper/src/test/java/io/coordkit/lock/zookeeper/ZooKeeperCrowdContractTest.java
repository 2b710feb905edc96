package io.coordkit.lock.zookeeper;

import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.LockCrowdContract;
import io.coordkit.testkit.server.Servers;
import java.util.ArrayList;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("platform")
class ZooKeeperCrowdContractTest extends LockCrowdContract {
    @RegisterExtension
    static final BaseLine BASE_LINE = ZooKeeperResidue.baseLine(
            () -> List.of(Servers.shared().zooKeeper()), () -> ZooKeeperCrowdContractTest.SHARED.get(0));

    private static final int CONNECTIONS = 4;
    private static final List<CuratorFramework> SHARED = new ArrayList<>();

    private static int opened;

    @BeforeAll
    static void start() {
        for (int i = 0; i < CONNECTIONS; i++) {
            SHARED.add(Nodes.curator(Servers.shared().zooKeeper().address(), TTL));
        }
        // Connects all clients now, so that the base line includes their sessions.
        SHARED.forEach(
                curator -> ZooKeeperLockBackend.over(curator, TTL, () -> {}).close());
    }

    @AfterAll
    static void stop() {
        SHARED.forEach(CuratorFramework::close);
        SHARED.clear();
    }

    @Override
    protected LockBackend openBackend() {
        return ZooKeeperLockBackend.over(SHARED.get(opened++ % CONNECTIONS), TTL, () -> {});
    }

    @Override
    protected long commandsServed() {
        return ZooKeeperResidue.commands(Servers.shared().zooKeeper());
    }
}
