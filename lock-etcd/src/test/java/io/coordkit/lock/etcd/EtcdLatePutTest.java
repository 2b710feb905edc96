package io.coordkit.lock.etcd;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.EtcdServer;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.options.PutOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Calls that reach etcd after their sender has given up. */
class EtcdLatePutTest {
    private static final Duration TTL = ofSeconds(30);
    private static final Duration MAX_WAIT = ofSeconds(20);

    @Test
    void latePut_ofAbandonedRequest_holdsNothing() throws Exception {
        HeldCalls network = new HeldCalls();
        try (EtcdServer server = EtcdServer.start();
                EtcdInspector inspector = EtcdInspector.of(server);
                Client jetcd = Client.builder()
                        .endpoints("http://" + server.address())
                        .interceptor(network)
                        .build()) {
            try (LockClient locks = EtcdLocks.using(jetcd, LockOptions.DEFAULTS.withTtl(TTL), CoordObserver.NONE);
                    LockClient others = EtcdLocks.connect("etcd://" + server.address())) {
                Hold keepsTheLeaseAlive = locks.mutex("other").acquire(MAX_WAIT);
                network.hold();
                assertThatThrownBy(() -> locks.mutex("sku").tryAcquire()).isInstanceOf(LockUnreachableException.class);
                assertThat(network.count()).as("delayed calls").isPositive();
                network.pass();
                others.mutex("sku").acquire(MAX_WAIT).closeAndWait(MAX_WAIT);
                // This request begins only after etcd has acknowledged the removal of the abandoned entry.
                locks.mutex("sku").acquire(MAX_WAIT).closeAndWait(MAX_WAIT);

                network.deliver();
                assertThat(inspector.keys(EtcdLayout.DEFAULT.mutexPrefix("sku")))
                        .isEmpty();
                keepsTheLeaseAlive.check();
                assertThat(others.mutex("sku").tryAcquire()).hasValueSatisfying(Hold::close);
                assertThat(inspector.keys("ck/x/")).hasSize(1);

                keepsTheLeaseAlive.close();
            }
            Patiently.await(
                    "all leases have ended",
                    ofMinutes(1),
                    () -> inspector.leases().isEmpty());
            assertThat(inspector.keys("ck/")).isEmpty();
        }
    }

    /** A proxy may repeat a call that the client has seen answered. */
    @Test
    void duplicateOfAnsweredPut_isDeletedAtTheNextKeepAlive() throws Exception {
        AtomicLong now = new AtomicLong();
        try (EtcdServer server = EtcdServer.start();
                EtcdInspector inspector = EtcdInspector.of(server);
                Client jetcd =
                        Client.builder().endpoints("http://" + server.address()).build();
                LockBackend backend = EtcdLockBackend.over(jetcd, () -> {}, now::get)) {
            Candidacy kept = backend.stand("other", ofMinutes(2), () -> {});
            Candidacy released = backend.stand("sku", ofMinutes(2), () -> {});
            kept.request().toCompletableFuture().join();
            released.request().toCompletableFuture().join();
            KeyValue key = inspector.entries("ck/l/3/sku/").get(0);
            released.abandon().toCompletableFuture().join();
            PutOption sameLease =
                    PutOption.builder().withLeaseId(key.getLease()).build();
            jetcd.getKVClient().put(key.getKey(), key.getValue(), sameLease).join();

            Patiently.await("the stray key is deleted", MAX_WAIT, () -> {
                now.addAndGet(ofSeconds(40).toNanos());
                backend.renew(List.of(kept)).get(0).toCompletableFuture().join();
                return inspector.keys("ck/l/3/sku/").isEmpty();
            });
            assertThat(inspector.keys("ck/l/5/other/")).hasSize(1);
        }
    }
}
