package io.coordkit.lock.zookeeper;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.config.Settings;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.TcpProxy;
import io.coordkit.testkit.server.ZooKeeperServer;
import io.coordkit.zookeeper.internal.ZooKeeperAddress;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The server creates a node, but its reply never arrives. */
@Tag("platform")
class ZooKeeperLostReplyTest {
    private static final Duration SESSION = ofSeconds(30);
    private static ZooKeeperServer server;
    private static CuratorFramework admin;

    private LossyProxy proxy;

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
    void openProxy() {
        proxy = LossyProxy.to(server.address());
    }

    @AfterEach
    void closeProxy() throws Exception {
        proxy.close();
    }

    private LockBackend backend() {
        return ZooKeeperLockBackend.open(
                ZooKeeperAddress.parse("zk://" + proxy.address()), SESSION, Settings.NONE, false);
    }

    @Test
    void nodeWithLostReply_isFoundAndGranted() throws Exception {
        try (LockBackend backend = backend()) {
            Candidacy mine = requestInExistingQueue(backend, "found");
            String created = createWithLostReply(mine, "found");
            proxy.resetConnections();
            Answer answer = withRetries(mine);
            assertThat(Nodes.queue(admin, "found")).containsExactly(created);
            Stat stat = admin.checkExists().forPath(ZooKeeperPaths.queue("found") + "/" + created);
            assertThat(answer).isInstanceOf(Answer.Granted.class);
            assertThat(((Answer.Granted) answer).grant()).isEqualTo(stat.getCzxid());
        }
    }

    @Test
    void nodeOfAbandonedRequest_isDeleted() throws Exception {
        try (LockBackend backend = backend()) {
            Candidacy mine = requestInExistingQueue(backend, "given up");
            createWithLostReply(mine, "given up");
            var _ = mine.abandon();
            proxy.resetConnections();
            Patiently.await("it is gone", () -> Nodes.queue(admin, "given up").isEmpty());
            answer(mine.abandon());
            Candidacy next = backend.stand("given up", SESSION, () -> {});
            assertThat(withRetries(next)).isInstanceOf(Answer.Granted.class);
        }
    }

    @Test
    void duplicateNodeFromRetry_isDeleted() throws Exception {
        try (CuratorFramework stubborn = Nodes.curator(proxy.address(), SESSION);
                LockBackend backend = ZooKeeperLockBackend.over(stubborn, SESSION, () -> {})) {
            Candidacy mine = requestInExistingQueue(backend, "twins");
            createWithLostReply(mine, "twins");
            proxy.resetConnections();
            Patiently.await("it is granted", () -> {
                try {
                    return withRetries(mine) instanceof Answer.Granted;
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            });
            Patiently.await("one is left", () -> Nodes.queue(admin, "twins").size() == 1);
            answer(mine.abandon());
            assertThat(Nodes.queue(admin, "twins")).isEmpty();
        }
    }

    /** The client does not know that it has the lock for an hour. It must delete the node, even after an outage. */
    @Test
    void leaseWithLostReply_isDeletedByTheRelease() throws Exception {
        try (LockBackend backend = backend()) {
            Candidacy mine = requestInExistingQueue(backend, "leased");
            assertThat(withRetries(mine)).isInstanceOf(Answer.Granted.class);
            answer(mine.keepFor(Duration.ofHours(1)));
            proxy.refuse(true);
            assertThatThrownBy(() -> answer(mine.request())).isInstanceOf(ExecutionException.class);
            proxy.refuse(false);
            assertThat(withRetries(mine)).isInstanceOf(Answer.Granted.class);
            answer(mine.abandon());
            assertThat(Nodes.queue(admin, "leased")).isEmpty();
        }
    }

    @Test
    void silentConnection_isReplaced() throws Exception {
        Duration ttl = ofSeconds(3);
        try (LockBackend backend = ZooKeeperLockBackend.open(
                ZooKeeperAddress.parse("zk://" + proxy.address()), ttl, Settings.NONE, false)) {
            proxy.silenceConnections();
            assertThat(withRetries(backend.stand("silent", ttl, () -> {}))).isInstanceOf(Answer.Granted.class);
        }
    }

    /** The listing still shows the request. A grant after that would be as high as that of the next writer, or higher. */
    @ParameterizedTest
    @EnumSource
    void requestThatIsDeletedDuringItsListing_getsNoGrant(Access access) throws Exception {
        String name = "deleted-" + access;
        try (TcpProxy slow = TcpProxy.to(server.port());
                LockBackend late = ZooKeeperLockContractTest.open(slow.address());
                LockBackend others = backend()) {
            Candidacy first = others.readWrite().orElseThrow().stand(name, Access.WRITE, SESSION, () -> {});
            answer(first.request());
            Candidacy mine = late.readWrite().orElseThrow().stand(name, access, SESSION, () -> {});
            answer(mine.request());
            answer(first.abandon());
            slow.delayReplies(ofSeconds(1));
            CompletionStage<Answer> asked = mine.request();
            Candidacy next = others.readWrite().orElseThrow().stand(name, Access.WRITE, SESSION, () -> {});
            answer(next.request());
            AdminBackend side = others.admin().orElseThrow().side(access).orElseThrow();
            answer(side.delete(answer(side.inspect(name)).orElseThrow()));
            long grant = ((Answer.Granted) answer(next.request())).grant();
            slow.delayReplies(Duration.ZERO);
            long own = answer(asked.handle((given, failure) -> given instanceof Answer.Granted got ? got.grant() : 0L));
            assertThat(own).isLessThan(grant);
        }
    }

    /**
     * Creates the queue first, as a normal node. ZooKeeper would delete an empty container, and then no entry could be
     * created.
     */
    private static Candidacy requestInExistingQueue(LockBackend backend, String name) throws Exception {
        admin.create().creatingParentsIfNeeded().withMode(CreateMode.PERSISTENT).forPath(ZooKeeperPaths.queue(name));
        return backend.stand(name, SESSION, () -> {});
    }

    /** The node that the server has created for the request, whose reply is lost. */
    private String createWithLostReply(Candidacy request, String name) throws Exception {
        proxy.loseReplies();
        var _ = request.request();
        Patiently.await("the node is there", () -> Nodes.queue(admin, name).size() == 1);
        return Nodes.queue(admin, name).get(0);
    }

    private static Answer withRetries(Candidacy request) throws Exception {
        Answer[] given = new Answer[1];
        Patiently.await("an answer", () -> {
            try {
                given[0] = answer(request.request());
                return true;
            } catch (ExecutionException notYet) {
                return false;
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        return given[0];
    }

    private static <T> T answer(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
}
