package io.coordkit.lock.etcd;

import io.coordkit.config.Settings;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.LockBackendContract;
import io.coordkit.testkit.lock.OwnServers;
import io.coordkit.testkit.lock.OwnStore;
import io.coordkit.testkit.server.EtcdServer;
import io.coordkit.testkit.server.Servers;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.RegisterExtension;

class EtcdLockContractTest extends LockBackendContract {
    @RegisterExtension
    static final BaseLine BASE_LINE =
            EtcdResidue.baseLine(() -> List.of(Servers.shared().etcd()), () -> EtcdLockContractTest.inspector);

    private static EtcdInspector inspector;

    @BeforeAll
    static void start() {
        inspector = EtcdInspector.of(Servers.shared().etcd());
        inspector.delete("nothing"); // the first call loads classes, which may take longer than a client waits
    }

    @AfterAll
    static void stop() {
        inspector.close();
    }

    @Override
    protected LockBackend openBackend() {
        return open(Servers.shared().etcd().address());
    }

    private static LockBackend open(String addresses) {
        return EtcdLockBackend.connect("etcd://" + addresses, Settings.NONE);
    }

    static OwnStore ownEtcd(int size) {
        return new OwnServers<>(EtcdServer.startCluster(size), EtcdServer::address, EtcdLockContractTest::open);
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
        inspector.delete(EtcdLayout.DEFAULT.mutexPrefix(name));
        inspector.delete(EtcdLayout.DEFAULT.sharedPrefix(name));
    }

    @Override
    protected Optional<OwnStore> startOwnStore() {
        return Optional.of(ownEtcd(1));
    }
}
