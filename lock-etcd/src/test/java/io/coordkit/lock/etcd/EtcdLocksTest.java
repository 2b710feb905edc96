package io.coordkit.lock.etcd;

import static java.time.Duration.ofMinutes;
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
import io.coordkit.lock.ReadWriteMutex;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.EtcdServer;
import io.coordkit.testkit.server.FreePort;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class EtcdLocksTest {
    private static final Duration MAX_WAIT = ofSeconds(20);
    private static EtcdServer server;
    private static EtcdInspector inspector;

    @BeforeAll
    static void start() {
        server = EtcdServer.start();
        inspector = EtcdInspector.of(server);
    }

    @AfterAll
    static void stop() {
        inspector.close();
        server.close();
    }

    private static LockClient connect(Duration ttl) {
        return EtcdLocks.connect("etcd://" + server.address(), LockOptions.DEFAULTS.withTtl(ttl), CoordObserver.NONE);
    }

    @Test
    void callersClient_isUsedAndLeftOpen() throws Exception {
        Client client = Client.builder().endpoints("http://" + server.address()).build();
        try (LockClient locks = EtcdLocks.using(client)) {
            locks.mutex("mine").acquire(MAX_WAIT).close();
        }
        assertThat(client.getLeaseClient().grant(5).join().getID()).isNotZero();
        client.close();
    }

    @Test
    void answers_needNoThreadOfGrpcsPool_andCallbacksMayStillWaitForEtcd() throws Exception {
        List<String> threads = new CopyOnWriteArrayList<>();
        CoordObserver observer = event -> threads.add(Thread.currentThread().getName());
        try (LockClient locks = EtcdLocks.connect("etcd://" + server.address(), LockOptions.DEFAULTS, observer)) {
            for (int i = 0; i < 5; i++) {
                var both = locks.mutex("outer").acquireAsync(MAX_WAIT).thenAccept(outer -> {
                    locks.mutex("inner").acquireAsync(MAX_WAIT).join().close();
                    outer.close();
                });
                assertThat(both).succeedsWithin(MAX_WAIT);
            }
        }
        assertThat(threads).isNotEmpty().noneMatch(name -> name.startsWith("grpc-default-executor"));
    }

    @Test
    void mutexKeys_haveLayoutVersion1() throws Exception {
        try (LockClient locks = connect(ofSeconds(30));
                Hold hold = locks.mutex("sku/\u00e9").acquire(MAX_WAIT)) {
            var entries = inspector.entries("ck/l/6/sku/\u00e9/");
            assertThat(entries).hasSize(1);
            assertThat(inspector.keys("ck/l/6/sku/"))
                    .containsExactly(
                            "ck/l/6/sku/\u00e9/%016x.1".formatted(entries.get(0).getLease()));
            assertThat(entries.get(0).getValue().toString(StandardCharsets.UTF_8))
                    .as("the client")
                    .matches("[a-z0-9-]+[.][0-9]+[.][0-9a-f]{32}");
            assertThat(hold.token() >> 10).isEqualTo(entries.get(0).getCreateRevision());
        }
    }

    /** Otherwise etcd would search more and more deleted keys, until it compacts its history. */
    @Test
    void laterRequestsForMutex_useFewKeys() throws Exception {
        Set<String> used = new HashSet<>();
        try (LockClient locks = connect(ofSeconds(30))) {
            for (int i = 0; i < 50; i++) {
                try (Hold hold = locks.mutex("busy").acquire(MAX_WAIT)) {
                    used.addAll(inspector.keys(EtcdLayout.DEFAULT.mutexPrefix(hold.name())));
                }
            }
        }
        assertThat(used).hasSizeBetween(1, 5); // a release whose answer is late keeps its key a little longer
    }

    @Test
    void readWriteKeys_haveLayoutVersion1() throws Exception {
        try (LockClient locks = connect(ofSeconds(30))) {
            try (Hold hold = locks.readWrite("sku/\u00e9").write().acquire(MAX_WAIT)) {
                var entries = inspector.entries("ck/s/6/sku/\u00e9/");
                assertThat(entries).hasSize(1);
                String own =
                        "ck/s/6/sku/\u00e9/w/%016x.1".formatted(entries.get(0).getLease());
                assertThat(entries.get(0).getKey().toString(StandardCharsets.UTF_8))
                        .isEqualTo(own);
                var grants = inspector.entries("ck/g/6/sku/\u00e9/grant");
                assertThat(grants).hasSize(1);
                assertThat(grants.get(0).getValue().toString(StandardCharsets.UTF_8))
                        .isEqualTo(own);
                assertThat(grants.get(0).getModRevision()).isEqualTo(hold.token() >> 10);
                assertThat(inspector.keys("ck/g/6/sku/\u00e9/entered")).hasSize(1);
            }
        }
        assertThat(inspector.keys("ck/g/")).as("deleted by the last candidate").isEmpty();
    }

    @Test
    void grantsOfExpiredHolders_areDeletedByTheNextClient() throws Exception {
        try (LockClient living = connect(ofSeconds(60));
                Hold reader = living.readWrite("in use").read().acquire(MAX_WAIT)) {
            LockClient closed = connect(ofSeconds(50));
            for (int i = 0; i < 110; i++) { // more than a page of keys
                var _ = closed.readWrite("expired/" + i)
                        .write()
                        .acquireAsync(MAX_WAIT)
                        .get();
            }
            Patiently.closeWithoutWaiting(closed);
            inspector.entries("ck/s/").stream()
                    .filter(entry -> !EtcdLayout.DEFAULT.nameOf(entry.getKey()).equals(reader.name()))
                    .map(KeyValue::getLease)
                    .distinct()
                    .forEach(inspector::revoke);
            assertThat(inspector.keys("ck/g/")).hasSize(222);

            try (LockClient next = connect(ofSeconds(60))) {
                Patiently.await("the clean-up", () -> inspector.keys("ck/g/").size() <= 2);
                assertThat(inspector.keys("ck/g/")).containsExactly("ck/g/6/in use/entered", "ck/g/6/in use/grant");
                try (Hold second = next.readWrite("in use").read().acquire(MAX_WAIT)) {
                    assertThat(second.token()).isEqualTo(reader.token());
                }
            }
        }
    }

    /** The grant key still names the first writer when the second one gets the lock. */
    @Test
    void laterWriterOfLockInUse_getsGreaterToken() throws Exception {
        try (LockClient locks = connect(ofSeconds(30))) {
            ReadWriteMutex lock = locks.readWrite("in use");
            Hold first = lock.write().acquire(MAX_WAIT);
            CompletableFuture<Hold> reading = lock.read().acquireAsync(MAX_WAIT);
            Patiently.await(
                    "the reader is in the queue",
                    MAX_WAIT,
                    () -> inspector
                                    .keys(EtcdLayout.DEFAULT.sharedPrefix("in use"))
                                    .size()
                            == 2);
            first.close();
            Hold reader = reading.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
            Patiently.await(
                    "the first writer has left the queue",
                    MAX_WAIT,
                    () -> inspector
                                    .keys(EtcdLayout.DEFAULT.sharedPrefix("in use"))
                                    .size()
                            == 1);
            CompletableFuture<Hold> writing = lock.write().acquireAsync(MAX_WAIT);
            Patiently.await(
                    "the second writer is in the queue",
                    MAX_WAIT,
                    () -> inspector
                                    .keys(EtcdLayout.DEFAULT.sharedPrefix("in use"))
                                    .size()
                            == 2);
            reader.close();
            try (Hold second = writing.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
                assertThat(second.token()).isGreaterThan(first.token());
            }
        }
    }

    @Test
    void closedClient_leavesNothingBehind() throws Exception {
        List<Long> leasesBefore = inspector.leases();
        Patiently.await(
                "the clients of earlier tests have ended",
                ofMinutes(1),
                () -> inspector.keys("ck/x/").isEmpty());
        Set<String> threadsBefore = threads();
        Set<Long> used = new HashSet<>();
        try (LockClient locks = connect(ofSeconds(30));
                LockClient others = connect(ofSeconds(40))) {
            for (int i = 0; i < 200; i++) {
                try (Hold hold = locks.mutex("order:" + i).acquire(MAX_WAIT)) {
                    assertThat(others.mutex(hold.name()).tryAcquire()).isEmpty();
                    used.addAll(inspector.leasesInUse());
                }
            }
            assertThat(used).hasSizeLessThanOrEqualTo(2);
        }
        Patiently.await("all leases have ended", ofMinutes(1), () -> leasesBefore.containsAll(inspector.leases()));
        assertThat(inspector.keys("ck/")).noneMatch(key -> key.contains("order:"));
        // The network library keeps its threads for another second.
        long giveUp = System.nanoTime() + MAX_WAIT.toNanos();
        while (!threadsBefore.containsAll(threads()) && System.nanoTime() - giveUp < 0) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
        assertThat(threads()).isSubsetOf(threadsBefore);
    }

    private static Set<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.matches("(coordkit-lock|jetcd|vert).*"))
                .collect(Collectors.toSet());
    }

    @Test
    void facade_opensEtcdLocksByUri() throws Exception {
        Properties properties = new Properties();
        properties.setProperty("coordkit.locks.uri", "etcd://" + server.address());
        properties.setProperty("coordkit.locks.ttl", "PT25S");
        properties.setProperty("coordkit.locks.require", "fenced, survives_node_loss, fair");
        try (Coordkit kit = Coordkit.open(CoordkitConfig.fromProperties(properties));
                Hold hold = kit.locks().mutex("facade").acquire(MAX_WAIT)) {
            assertThat(hold.remaining()).isBetween(ofSeconds(1), ofSeconds(25));
            assertThat(kit.locks().guarantees().has(LockGuarantee.FENCED_AFTER_DATA_LOSS))
                    .isFalse();
        }
        properties.setProperty("coordkit.locks.require", "fenced_after_data_loss");
        assertThatThrownBy(() -> Coordkit.open(CoordkitConfig.fromProperties(properties)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("etcd")
                .hasMessageContaining("FENCED_AFTER_DATA_LOSS");
    }

    @Test
    void unreachableEtcd_isNamed() {
        int nobody = FreePort.find();
        assertThatThrownBy(() -> EtcdLocks.connect("etcd://127.0.0.1:" + nobody))
                .isInstanceOf(BackendUnreachableException.class)
                .hasMessageContaining("127.0.0.1:" + nobody)
                .hasMessageContaining("refused");
    }
}
