package io.coordkit.lock.zookeeper;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockGuarantee;
import io.coordkit.lock.LockOptions;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.ZooKeeperServer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("platform")
class ZooKeeperLocksTest {
    private static final Duration MAX_WAIT = ofSeconds(20);
    /** The number of locks with names of 1,000 bytes. */
    private static final int MANY = 1_100;

    private static ZooKeeperServer server;
    private static CuratorFramework admin;

    @BeforeAll
    static void start() {
        server = ZooKeeperServer.start();
        admin = Nodes.curator(server.address(), ofSeconds(60));
    }

    @AfterAll
    static void stop() {
        admin.close();
        server.close();
    }

    @Test
    void mutexWhoseHolderStillWorks_outlivesTheCallersCurator() throws Exception {
        try (CuratorFramework own = Nodes.curator(server.address(), ofSeconds(60))) {
            LockClient locks = ZooKeeperLocks.using(own);
            locks.mutex("working").acquire(MAX_WAIT).reenter();
            Patiently.closeWithoutWaiting(locks);
        }
        try (LockClient other = ZooKeeperLocks.using(admin)) {
            assertThat(other.mutex("working").tryAcquire()).isEmpty();
        }
    }

    @Test
    void callersCurator_isUsedAndLeftOpenWithoutNodes() throws Exception {
        LockClient locks = ZooKeeperLocks.using(admin);
        locks.mutex("mine").acquire(MAX_WAIT);
        assertThat(Nodes.queue(admin, "mine")).hasSize(1);
        locks.close();
        Patiently.await("the node is gone", () -> Nodes.queue(admin, "mine").isEmpty());
        assertThat(admin.getZookeeperClient().isConnected()).isTrue();
    }

    /** By default, the client closes its connection after an answer of more than 1 MiB. */
    @Test
    void longListOfLocks_keepsSession() throws Exception {
        String longName = "x".repeat(1_000);
        try (LockClient locks = ZooKeeperLocks.connect(uri());
                Hold hold = locks.mutex("listed").acquire(MAX_WAIT)) {
            CountDownLatch created = new CountDownLatch(MANY);
            for (int i = 0; i < MANY; i++) {
                admin.create()
                        .inBackground((client, event) -> created.countDown())
                        .forPath(ZooKeeperPaths.TOP + "/" + longName + i);
            }
            assertThat(created.await(MAX_WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(locks.admin().list("", 10)).containsExactly("listed");
            assertThat(Nodes.queue(admin, "listed")).hasSize(1);
            hold.check();
        } finally {
            for (int i = 0; i < MANY; i++) {
                admin.delete().inBackground().forPath(ZooKeeperPaths.TOP + "/" + longName + i);
            }
        }
    }

    @Test
    void mutexNodes_haveLayoutVersion1() throws Exception {
        try (LockClient locks = ZooKeeperLocks.connect(uri());
                Hold hold = locks.mutex("sku:47/11 \u00e9.%_-z").acquire(MAX_WAIT)) {
            String queue = "/coordkit/lock-v1/sku:47%2F11%20%C3%A9%2E%25_-z";
            String node = Nodes.children(admin, queue).get(0);
            assertThat(node).matches("[a-z0-9-]+[.][0-9]+[.][0-9a-f]{32}-1_0000000000");
            Stat stat = admin.checkExists().forPath(queue + "/" + node);
            assertThat(stat.getCzxid()).isEqualTo(hold.token() >> 10);
            assertThat(stat.getEphemeralOwner()).isNotZero();
            assertThat(stat.getDataLength()).isZero();
        }
    }

    @Test
    void readWriteNodes_haveLayoutVersion1() throws Exception {
        try (LockClient locks = ZooKeeperLocks.connect(uri());
                Hold hold = locks.readWrite("sku:4711").write().acquire(MAX_WAIT)) {
            String queue = "/coordkit/rw-v1/sku:4711";
            String node = Nodes.children(admin, queue).get(0);
            assertThat(node).matches("[a-z0-9-]+[.][0-9]+[.][0-9a-f]{32}-1-w_0000000000");
            assertThat(admin.checkExists().forPath(queue).getMzxid()).isEqualTo(hold.token() >> 10);
            assertThat(admin.getData().forPath(queue))
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo(node);
        }
    }

    @Test
    void releasedLocks_leaveNoNodes() throws Exception {
        try (LockClient locks = ZooKeeperLocks.connect(uri() + "/a/chroot");
                LockClient others = ZooKeeperLocks.connect(uri() + "/a/chroot")) {
            for (int i = 0; i < 200; i++) {
                try (Hold hold = locks.mutex("order:" + i).acquire(MAX_WAIT)) {
                    assertThat(others.mutex(hold.name()).tryAcquire()).isEmpty();
                }
            }
            Patiently.await(
                    "the queues are gone",
                    () -> Nodes.children(admin, "/a/chroot/coordkit/lock-v1").isEmpty());
            locks.mutex("order:0").acquire(MAX_WAIT).close();
        }
    }

    @Test
    void attemptsAtHeldLock_leaveOneWatchAndNoNode() throws Exception {
        try (LockClient locks = ZooKeeperLocks.connect(uri());
                LockClient others = ZooKeeperLocks.connect(uri());
                Hold held = locks.mutex("popular").acquire(MAX_WAIT)) {
            for (int i = 0; i < 300; i++) {
                assertThat(others.mutex(held.name()).tryAcquire()).isEmpty();
            }
            Patiently.await(
                    "the entries of the attempts are deleted",
                    () -> Nodes.queue(admin, held.name()).size() == 1);
            Patiently.await(
                    "one watch is left", () -> server.command("wchs").lines().anyMatch("Total watches:1"::equals));
        }
    }

    @Test
    void lockWhoseLeaseIsOver_isNotShown() throws Exception {
        try (LockClient locks = ZooKeeperLocks.connect(uri())) {
            for (String name : new String[] {"daily:1", "daily:2"}) {
                try (LockClient job = ZooKeeperLocks.connect(uri())) {
                    job.mutex(name).withLease(ofSeconds(1), ofSeconds(100)).acquire(MAX_WAIT);
                }
            }
            Patiently.await(
                    "it is not listed",
                    () -> answer(() -> locks.admin().list("daily:1", 1)).isEmpty());
            Patiently.await(
                    "it is free",
                    () -> answer(() -> locks.admin().inspect("daily:2")).isEmpty());
            assertThat(Nodes.queue(admin, "daily:1")).isEmpty();
            assertThat(Nodes.queue(admin, "daily:2")).isEmpty();
        }
    }

    private static <T> T answer(Callable<T> query) {
        try {
            return query.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void leaseThatWasReleasedByForce_canBeClosedEarly() throws Exception {
        List<CoordEvent> events = new CopyOnWriteArrayList<>();
        try (LockClient locks = ZooKeeperLocks.connect(uri(), LockOptions.DEFAULTS, events::add)) {
            Hold hold = locks.mutex("forced")
                    .withLease(Duration.ofMinutes(1), Duration.ofHours(1))
                    .acquire(MAX_WAIT);
            locks.admin().forceReleaseImmediately("forced", "test");
            hold.close();
        }
        assertThat(events).doesNotHaveAnyElementsOfTypes(CoordEvent.LockCallFailed.class);
    }

    @Test
    void waiter_isWokenByItsPredecessor() throws Exception {
        try (LockClient first = ZooKeeperLocks.connect(uri());
                LockClient second = ZooKeeperLocks.connect(uri());
                LockClient third = ZooKeeperLocks.connect(uri())) {
            Hold held = first.mutex("line").acquire(MAX_WAIT);
            CompletableFuture<Hold> next = second.mutex("line").acquireAsync(MAX_WAIT);
            Patiently.await("the second waits", () -> Nodes.queue(admin, "line").size() == 2);
            CompletableFuture<Hold> last = third.mutex("line").acquireAsync(MAX_WAIT);
            Patiently.await("the third waits", () -> Nodes.queue(admin, "line").size() == 3);
            held.close();
            Hold now = next.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
            assertThat(now.token()).isGreaterThan(held.token());
            assertThat(last).isNotDone();
            now.close();
            Hold then = last.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
            assertThat(then.token()).isGreaterThan(now.token());
            then.close();
        }
    }

    @Test
    void facade_opensZooKeeperLocksByUri() throws Exception {
        Properties properties = new Properties();
        properties.setProperty(
                "coordkit.locks.uri", uri() + ",127.0.0.1:" + server.address().split(":", 2)[1]);
        properties.setProperty("coordkit.locks.ttl", "PT25S");
        properties.setProperty("coordkit.locks.require", "fenced, survives_node_loss");
        try (Coordkit kit = Coordkit.open(CoordkitConfig.fromProperties(properties));
                Hold hold = kit.locks().mutex("a").acquire(MAX_WAIT)) {
            // Two thirds of the session timeout, which equals the TTL.
            assertThat(hold.remaining()).isBetween(ofSeconds(1), ofMillis(16_667));
            assertThat(kit.locks().guarantees().has(LockGuarantee.FAIR)).isTrue();
        }
        properties.setProperty("coordkit.locks.require", "fenced_after_data_loss");
        assertThatThrownBy(() -> Coordkit.open(CoordkitConfig.fromProperties(properties)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("zookeeper")
                .hasMessageContaining("FENCED_AFTER_DATA_LOSS");
    }

    @Test
    void ttlBeyondMaxSessionTimeout_isRefused() {
        try (ZooKeeperServer strict = ZooKeeperServer.start("maxSessionTimeout=2000")) {
            String uri = "zk://" + strict.address();
            ZooKeeperLocks.connect(uri, LockOptions.DEFAULTS.withTtl(ofMillis(2_600)), CoordObserver.NONE)
                    .close();
            assertThatThrownBy(() ->
                            ZooKeeperLocks.connect(uri, LockOptions.DEFAULTS.withTtl(ofSeconds(3)), CoordObserver.NONE))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("PT2S")
                    .hasMessageContaining("PT3S")
                    .hasMessageContaining("maxSessionTimeout");
        }
    }

    @Test
    void unreachableZooKeeper_isNamed() {
        int nobody = FreePort.find();
        assertThatThrownBy(() -> ZooKeeperLocks.connect("zk://127.0.0.1:" + nobody))
                .isInstanceOf(BackendUnreachableException.class)
                .hasMessageContaining("127.0.0.1:" + nobody);
        for (String wrong : new String[] {
            "zk://",
            "zk:///a",
            "zk://a:1,",
            "zk://,a:1",
            "zk://a:1,,b:2",
            "zoo://a:1",
            "zk://user:secret@a:1,,b:2",
            "zk://user:my secret@a",
            "zk://user@a",
            "zk://:secret@a"
        }) {
            assertThatThrownBy(() -> ZooKeeperLocks.connect(wrong))
                    .isInstanceOf(ConfigurationException.class)
                    .satisfies(refusal ->
                            assertThat(refusal.toString() + refusal.getCause()).doesNotContain("secret"));
        }
    }

    @Test
    void closedCurator_isRefused() {
        CuratorFramework closed = Nodes.curator(server.address(), ofSeconds(60));
        closed.close();
        assertThatThrownBy(() -> ZooKeeperLocks.using(closed))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("STOPPED");
    }

    private static String uri() {
        return "zk://" + server.address();
    }
}
