package io.coordkit.lock.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.config.Settings;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import io.coordkit.testkit.server.ZooKeeperServer;
import io.coordkit.zookeeper.internal.ZooKeeperAddress;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.CreateMode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client leaves out requests to ZooKeeper whose answer is certain. */
@Tag("platform")
class ZooKeeperShortcutsTest {
    private static final Duration SESSION = Duration.ofSeconds(30);
    private static final int USES = 5;
    private static ZooKeeperServer server;
    private static CuratorFramework admin;

    private LockBackend backend;
    private LockBackend others;

    @BeforeAll
    static void start() {
        server = ZooKeeperServer.start();
        admin = Nodes.curator(server.address(), SESSION);
    }

    @AfterAll
    static void stop() {
        admin.close();
        server.close();
    }

    @BeforeEach
    void open() {
        backend = backend();
        others = backend();
    }

    @AfterEach
    void close() {
        backend.close();
        others.close();
    }

    private static LockBackend backend() {
        return ZooKeeperLockBackend.open(
                ZooKeeperAddress.parse("zk://" + server.address()), SESSION, Settings.NONE, false);
    }

    private static Candidacy candidate(LockBackend backend, String name) {
        return backend.stand(name, SESSION, () -> {});
    }

    private static <T> T answer(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    /** Creates the queue as a normal node, which the server does not delete, and uses the mutex several times. */
    private void use(String name) throws Exception {
        admin.create().creatingParentsIfNeeded().withMode(CreateMode.PERSISTENT).forPath(ZooKeeperPaths.queue(name));
        use(name, USES);
    }

    private void use(String name, int times) throws Exception {
        for (int i = 0; i < times; i++) {
            Candidacy mine = candidate(backend, name);
            assertThat(answer(mine.request())).isInstanceOf(Answer.Granted.class);
            answer(mine.abandon());
        }
    }

    @Test
    void mutexThatOnlyThisClientUses_takesTwoRequests() throws Exception {
        use("alone");
        int times = 200;
        long before = ZooKeeperResidue.commands(server);
        use("alone", times);
        assertThat(ZooKeeperResidue.commands(server) - before).isBetween(2L * times, 2L * times + times / 2);
    }

    @Test
    void otherClientInBetween_isWaitedFor() throws Exception {
        use("taken");
        Candidacy holder = candidate(others, "taken");
        assertThat(answer(holder.request())).isInstanceOf(Answer.Granted.class);
        Candidacy mine = candidate(backend, "taken");
        assertThat(answer(mine.request())).isInstanceOf(Answer.Pending.class);
        answer(holder.abandon());
        assertThat(answer(mine.request())).isInstanceOf(Answer.Granted.class);
        answer(mine.abandon());
    }

    /** The client's next entry gets the number that it would have in the old queue. */
    @Test
    void holderInRecreatedQueue_isWaitedFor() throws Exception {
        use("recreated");
        String queue = ZooKeeperPaths.queue("recreated");
        admin.delete().forPath(queue);
        admin.create().withMode(CreateMode.PERSISTENT).forPath(queue);
        for (int i = 1; i < USES; i++) {
            admin.delete().forPath(createEntry(queue));
        }
        String holder = createEntry(queue);
        Candidacy mine = candidate(backend, "recreated");
        assertThat(answer(mine.request())).isInstanceOf(Answer.Pending.class);
        assertThat(Nodes.queue(admin, "recreated").get(1)).endsWith("_%010d".formatted(USES));
        admin.delete().forPath(holder);
        answer(mine.abandon());
    }

    private static String createEntry(String queue) throws Exception {
        return admin.create().withMode(CreateMode.EPHEMERAL_SEQUENTIAL).forPath(queue + "/other-1_");
    }

    @Test
    void ownLease_isWaitedFor() throws Exception {
        use("leased");
        Candidacy leased = candidate(backend, "leased");
        assertThat(answer(leased.request())).isInstanceOf(Answer.Granted.class);
        answer(leased.keepFor(Duration.ofHours(1)));
        Candidacy mine = candidate(backend, "leased");
        assertThat(answer(mine.request())).isInstanceOf(Answer.Pending.class);
        answer(leased.abandon());
        answer(mine.abandon());
    }

    /** Readers do not wait for each other, so the release of one does not show that the lock is free. */
    @Test
    void otherReader_isWaitedForByWriter() throws Exception {
        var readWrite = backend.readWrite().orElseThrow();
        Candidacy first = readWrite.stand("shared", Access.READ, SESSION, () -> {});
        assertThat(answer(first.request())).isInstanceOf(Answer.Granted.class);
        for (int i = 0; i < USES; i++) {
            Candidacy next = readWrite.stand("shared", Access.READ, SESSION, () -> {});
            assertThat(answer(next.request())).isInstanceOf(Answer.Granted.class);
            answer(next.abandon());
        }
        Candidacy writer = readWrite.stand("shared", Access.WRITE, SESSION, () -> {});
        assertThat(answer(writer.request())).isInstanceOf(Answer.Pending.class);
        answer(first.abandon());
        answer(writer.abandon());
    }

    /** The session was confirmed only when the waiter's entry was created. */
    @Test
    void wokenWaiter_countsItsTimeFromTheCreationOfItsEntry() throws Exception {
        Candidacy holder = candidate(others, "line");
        Candidacy waiter = candidate(backend, "line");
        answer(holder.request());
        assertThat(answer(waiter.request())).isInstanceOf(Answer.Pending.class);
        answer(holder.abandon());
        Answer woken = answer(waiter.request());
        assertThat(woken).isInstanceOf(Answer.Granted.class);
        Duration certain = SESSION.multipliedBy(2).dividedBy(3);
        assertThat(((Answer.Granted) woken).validFor())
                .isBetween(certain.multipliedBy(9).dividedBy(10), certain);
        assertThat(((Answer.Granted) woken).validFor()).isNotEqualTo(certain);
        answer(waiter.abandon());
    }

    @Test
    void waiterWhoseEntryWasDeletedByForce_isNotGranted() throws Exception {
        Candidacy holder = candidate(others, "forced");
        Candidacy waiter = candidate(backend, "forced");
        answer(holder.request());
        assertThat(answer(waiter.request())).isInstanceOf(Answer.Pending.class);
        admin.delete()
                .forPath(ZooKeeperPaths.queue("forced") + "/"
                        + Nodes.queue(admin, "forced").get(1));
        answer(holder.abandon());
        admin.delete().quietly().forPath(ZooKeeperPaths.queue("forced")); // as the server does with an empty queue
        assertThatThrownBy(() -> answer(waiter.request()))
                .isInstanceOf(ExecutionException.class)
                .hasMessageContaining("deleted");
        assertThat(answer(waiter.request())).isInstanceOf(Answer.Granted.class);
        answer(waiter.abandon());
    }
}
