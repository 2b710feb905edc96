package io.coordkit.lock.zookeeper;

import static io.coordkit.lock.zookeeper.ZooKeeperLockContractTest.SESSION;

import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.LockBackendContract;
import io.coordkit.testkit.lock.OwnStore;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.ZooKeeperServer;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The contract on three servers. Each client connects to one of them. */
@Tag("topology")
@Tag("platform")
class ZooKeeperEnsembleContractTest extends LockBackendContract {
    @RegisterExtension
    static final BaseLine BASE_LINE =
            ZooKeeperResidue.baseLine(Servers.shared()::zooKeeperEnsemble, () -> ZooKeeperEnsembleContractTest.admin);

    private static CuratorFramework admin;

    @BeforeAll
    static void start() {
        admin = Nodes.curator(ZooKeeperServer.addresses(Servers.shared().zooKeeperEnsemble()), SESSION);
    }

    @AfterAll
    static void stop() {
        admin.close();
    }

    @Override
    protected LockBackend openBackend() {
        return ZooKeeperLockContractTest.open(
                ZooKeeperServer.addresses(Servers.shared().zooKeeperEnsemble()));
    }

    @Override
    protected boolean takesTurns() {
        return true;
    }

    @Override
    protected boolean queuesInOrder() {
        return true;
    }

    @Override
    protected void loseFromStore(String name) {
        Nodes.deleteHolder(admin, name);
    }

    @Override
    protected Optional<OwnStore> startOwnStore() {
        return Optional.of(ZooKeeperLockContractTest.ownZooKeeper(3));
    }
}
