package io.coordkit.id.zookeeper;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerLeases;
import io.coordkit.testkit.id.WorkerLeaseContract;
import io.coordkit.testkit.server.Servers;
import java.time.Duration;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("platform")
class ZooKeeperWorkerContractTest extends WorkerLeaseContract {
    private static final Duration SESSION = Duration.ofSeconds(30);
    private static CuratorFramework curator;

    @BeforeAll
    static void connect() {
        curator = CuratorFrameworkFactory.newClient(Servers.shared().zooKeeper().address(), new RetryOneTime(100));
        curator.start();
    }

    @AfterAll
    static void disconnect() {
        curator.close();
    }

    @Override
    protected WorkerLeaseSource open() {
        return WorkerLeases.on(
                ZooKeeperWorkers.open("zk://" + Servers.shared().zooKeeper().address(), SESSION, Settings.NONE, false));
    }

    /** ZooKeeper accepts every password. Only access to a node can fail later. */
    @Override
    protected boolean refusesPasswords() {
        return false;
    }

    @Override
    protected void forget(String tag, int worker) throws Exception {
        curator.delete().forPath(new WorkerPaths(KeyPrefix.NONE, tag).record(worker));
    }
}
