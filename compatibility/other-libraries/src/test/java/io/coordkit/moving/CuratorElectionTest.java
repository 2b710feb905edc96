package io.coordkit.moving;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LeaderElection;
import io.coordkit.lock.LeaderListener;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.zookeeper.ZooKeeperLocks;
import java.time.Duration;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.junit.jupiter.api.Tag;

/** In the intermediate version, only Curator's leader joins the election of Coordkit. */
@Tag("compatibility")
class CuratorElectionTest extends RollingDeploy {
    private static final LeaderListener NO_CALLBACKS = new LeaderListener() {
        @Override
        public void elected(Hold leadership) {}

        @Override
        public void deposed() {}
    };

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
            try (LeaderElection election = LeaderElection.join(locks, "reports", "", NO_CALLBACKS)) {
                assertThat(election.await(Duration.ofMinutes(1))).isTrue();
                work.run();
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
