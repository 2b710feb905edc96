package io.coordkit.lock.etcd;

import io.coordkit.config.Settings;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.LockBackendContract;
import io.coordkit.testkit.lock.OwnStore;
import io.coordkit.testkit.server.EtcdServer;
import io.coordkit.testkit.server.Servers;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The contract on three members. Every client uses all of them in turn. */
@Tag("topology")
class EtcdClusterContractTest extends LockBackendContract {
    @RegisterExtension
    static final BaseLine BASE_LINE =
            EtcdResidue.baseLine(Servers.shared()::etcdCluster, () -> EtcdClusterContractTest.inspector);

    private static EtcdInspector inspector;

    @BeforeAll
    static void start() {
        inspector = EtcdInspector.of(Servers.shared().etcdCluster().get(0));
        inspector.delete("nothing"); // the first call loads classes, which may take longer than a client waits
    }

    @AfterAll
    static void stop() {
        inspector.close();
    }

    @Override
    protected LockBackend openBackend() {
        String addresses =
                Servers.shared().etcdCluster().stream().map(EtcdServer::address).collect(Collectors.joining(","));
        return EtcdLockBackend.connect("etcd://" + addresses, Settings.NONE);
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
        return Optional.of(EtcdLockContractTest.ownEtcd(3));
    }
}
