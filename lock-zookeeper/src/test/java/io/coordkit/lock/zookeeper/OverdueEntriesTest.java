package io.coordkit.lock.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.ZooKeeperServer;
import io.coordkit.zookeeper.internal.ZooKeeperAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("platform")
class OverdueEntriesTest {
    private static final Duration SESSION = Duration.ofSeconds(60);
    private static final Duration SHORT = Duration.ofSeconds(1);

    /** The timer must be brought forward for the first short entry, and must start again for the second. */
    @Test
    void entriesThatAreNotRenewed_areDeletedAfterTheirOwnTtl() throws Exception {
        try (ZooKeeperServer server = ZooKeeperServer.start();
                CuratorFramework admin = Nodes.curator(server.address(), SESSION);
                LockBackend backend = ZooKeeperLockBackend.open(
                        ZooKeeperAddress.parse("zk://" + server.address()), SESSION, Settings.NONE, false)) {
            acquire(backend, "long", SESSION);
            for (String name : new String[] {"short:1", "short:2"}) {
                acquire(backend, name, SHORT);
                Patiently.await(
                        "the entry is deleted", () -> Nodes.queue(admin, name).isEmpty());
            }
            assertThat(Nodes.queue(admin, "long")).hasSize(1);
        }
    }

    private static void acquire(LockBackend backend, String name, Duration ttl) throws Exception {
        assertThat(backend.stand(name, ttl, () -> {})
                        .request()
                        .toCompletableFuture()
                        .get(60, TimeUnit.SECONDS))
                .isInstanceOf(Answer.Granted.class);
    }
}
