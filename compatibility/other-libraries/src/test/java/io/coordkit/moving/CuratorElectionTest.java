package io.coordkit.moving;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.LeaderElection;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.zookeeper.ZooKeeperLocks;
import java.util.concurrent.CountDownLatch;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.junit.jupiter.api.Tag;

/** In the intermediate version, only Curator's leader joins the election of Coordkit. */
@Tag("compatibility")
class CuratorElectionTest extends RollingDeploy {
    @Override
    Instance oldVersion() {
        return asCuratorsLeader(Runnable::run);
    }

    @Override
    Instance intermediateVersion() {
        return asCuratorsLeader(finalVersion());
    }

    @Override
    Instance finalVersion() {
        LockClient locks = closedLater(ZooKeeperLocks.using(curator()));
        return work -> {
            CountDownLatch done = new CountDownLatch(1);
            try (LeaderElection election = LeaderElection.stand(locks, "reports", term -> {
                work.run();
                done.countDown();
                new CountDownLatch(1).await(); // leads until the election is closed
            })) {
                done.await();
                assertThat(election.isLeader()).isTrue();
            }
        };
    }

    private Instance asCuratorsLeader(Instance leader) {
        CuratorFramework curator = curator();
        return work -> {
            try (LeaderLatch latch = new LeaderLatch(curator, "/reports")) {
                latch.start();
                latch.await();
                leader.run(work);
            }
        };
    }
}
