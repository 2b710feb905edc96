package io.coordkit.lock.zookeeper;

import io.coordkit.config.Settings;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.LockBackendContract;
import io.coordkit.testkit.lock.OwnServers;
import io.coordkit.testkit.lock.OwnStore;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.ZooKeeperServer;
import io.coordkit.zookeeper.internal.ZooKeeperAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("platform")
class ZooKeeperLockContractTest extends LockBackendContract {
    /** Long enough for every TTL in the contract. */
    static final Duration SESSION = Duration.ofSeconds(90);
    /**
     * A starting server sometimes accepts connections that it never answers. Clients close such a connection after a
     * session timeout, divided by the number of servers.
     */
    private static final Duration SESSION_ACROSS_RESTARTS = Duration.ofSeconds(15);

    @RegisterExtension
    static final BaseLine BASE_LINE = ZooKeeperResidue.baseLine(
            () -> List.of(Servers.shared().zooKeeper()), () -> ZooKeeperLockContractTest.admin);

    private static CuratorFramework admin;

    @BeforeAll
    static void start() {
        admin = Nodes.curator(Servers.shared().zooKeeper().address(), SESSION);
    }

    @AfterAll
    static void stop() {
        admin.close();
    }

    @Override
    protected LockBackend openBackend() {
        return open(Servers.shared().zooKeeper().address());
    }

    static LockBackend open(String addresses) {
        return open(addresses, SESSION);
    }

    private static LockBackend open(String addresses, Duration session) {
        return ZooKeeperLockBackend.open(ZooKeeperAddress.parse("zk://" + addresses), session, Settings.NONE, false);
    }

    static OwnStore ownZooKeeper(int size) {
        return new OwnServers<>(
                ZooKeeperServer.startEnsemble(size),
                ZooKeeperServer::address,
                addresses -> open(addresses, SESSION_ACROSS_RESTARTS));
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
        return Optional.of(ownZooKeeper(1));
    }
}
