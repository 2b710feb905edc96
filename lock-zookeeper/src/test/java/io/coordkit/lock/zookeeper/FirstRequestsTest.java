package io.coordkit.lock.zookeeper;

import io.coordkit.config.Settings;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.ZooKeeperServer;
import io.coordkit.zookeeper.internal.ZooKeeperAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The first requests for many locks, on a server that has no node of Coordkit yet. */
@Tag("platform")
class FirstRequestsTest {
    private static final Duration SESSION = Duration.ofSeconds(30);
    private static final int LOCKS = 50;
    private static final int ROUNDS = 8;

    @Test
    void queuesOfTheFirstRequests_areDeletedWhenTheyAreEmpty() throws Exception {
        try (ZooKeeperServer server = ZooKeeperServer.start();
                CuratorFramework admin = Nodes.curator(server.address(), SESSION);
                LockBackend one = backend(server);
                LockBackend two = backend(server)) {
            for (int round = 0; round < ROUNDS; round++) {
                List<CompletableFuture<Void>> ended = IntStream.range(0, LOCKS)
                        .boxed()
                        .flatMap(number -> Stream.of(one, two).map(backend -> requestAndAbandon(backend, number)))
                        .toList();
                CompletableFuture.allOf(ended.toArray(CompletableFuture<?>[]::new))
                        .join();
                Patiently.await(
                        "all queues are deleted",
                        () -> ZooKeeperResidue.nodes(admin).isEmpty());
                admin.delete().deletingChildrenIfNeeded().forPath("/coordkit");
            }
        }
    }

    /** Both calls hear that the queue is missing. If each let the other one go first, nobody would create it. */
    @Test
    void aRequestThatIsRepeatedBeforeItsAnswer_createsTheQueue() throws Exception {
        try (ZooKeeperServer server = ZooKeeperServer.start();
                LockBackend backend = backend(server)) {
            Candidacy request = backend.stand("repeated", SESSION, () -> {});
            server.pause();
            for (int i = 0; i < 2; i++) {
                var _ = request.request();
            }
            server.resume();
            Patiently.await(
                    "the lock is granted",
                    () -> request.request()
                                    .toCompletableFuture()
                                    .exceptionally(late -> null)
                                    .join()
                            instanceof Answer.Granted);
        }
    }

    private static LockBackend backend(ZooKeeperServer server) {
        return ZooKeeperLockBackend.open(
                ZooKeeperAddress.parse("zk://" + server.address()), SESSION, Settings.NONE, false);
    }

    /** Abandons every second request while it is under way. */
    private static CompletableFuture<Void> requestAndAbandon(LockBackend backend, int number) {
        Candidacy request = backend.stand("first:" + number, SESSION, () -> {});
        CompletableFuture<?> answer = request.request().toCompletableFuture();
        CompletableFuture<?> awaited = number % 2 == 0 ? answer : CompletableFuture.completedFuture(null);
        return awaited.handle((value, failure) -> null).thenCompose(answered -> abandon(request));
    }

    /** Retries a call whose answer is late, as the lock client does. */
    private static CompletableFuture<Void> abandon(Candidacy request) {
        return request.abandon()
                .toCompletableFuture()
                .exceptionallyCompose(failure -> failure instanceof TimeoutException
                        ? abandon(request)
                        : CompletableFuture.failedFuture(failure));
    }
}
