package io.coordkit.lock.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.testkit.Rule;
import io.coordkit.testkit.server.ZooKeeperServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;

/** An overloaded ZooKeeper answers late. The answer still renews the lock. */
@Tag("platform")
class SlowRenewalTest {
    private static final Duration LONGER_THAN_OTHER_CALLS_MAY_TAKE = Duration.ofMillis(3_500);

    @Rule
    void renewal_countsWithinAQuarterOfTheTtl() throws Exception {
        try (ZooKeeperServer server = ZooKeeperServer.start();
                LockBackend backend = ZooKeeperLockContractTest.open(server.address())) {
            Candidacy request = backend.stand("slow", ZooKeeperLockContractTest.SESSION, () -> {});
            assertThat(request.request().toCompletableFuture().get()).isInstanceOf(Answer.Granted.class);

            server.pause();
            CompletableFuture<Renewal> renewal =
                    backend.renew(List.of(request)).get(0).toCompletableFuture();
            Thread.sleep(LONGER_THAN_OTHER_CALLS_MAY_TAKE.toMillis());
            server.resume();

            assertThat(renewal.get()).isInstanceOf(Renewal.Extended.class);
        }
    }
}
