package io.coordkit.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.lock.Mutex;
import io.coordkit.observe.CoordEvent;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.TccCoordinator;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MicrometerObserverTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final MicrometerObserver observer = MicrometerObserver.of(registry);

    @Test
    void locks_areCountedByBackendAndFamily() throws Exception {
        LockClient locks = Locks.open("memory:metrics", Settings.NONE, observer);
        Mutex mutex = locks.mutex("sku:4711");
        CompletableFuture<Hold> waiter;
        try (Hold held = mutex.acquire(LONG)) {
            assertThat(held.isHeld()).isTrue();
            assertThat(mutex.tryAcquire()).isEmpty();
            waiter = mutex.acquireAsync(LONG);
            assertThat(waiting()).isEqualTo(1);
        }
        waiter.get().close();
        assertThat(waiting()).isZero();
        assertThat(registry.get("coordkit.lock.lost").counter().count())
                .as("a counter that exists before the first loss")
                .isZero();
        assertThat(acquired("acquired")).isEqualTo(2);
        assertThat(acquired("busy")).isEqualTo(1);
        assertThat(registry.get("coordkit.lock.hold")
                        .tags("backend", "memory", "family", "sku")
                        .timer()
                        .count())
                .isEqualTo(2);

        Hold unreleased = mutex.acquire(LONG);
        waiter = mutex.acquireAsync(LONG);
        locks.close();
        assertThat(unreleased.isHeld()).isFalse();
        assertThat(waiter).failsWithin(LONG);
        assertThat(waiting()).as("after the client was closed").isZero();
        assertThat(registry.get("coordkit.lock.lost").counter().count()).isEqualTo(1);
    }

    @Test
    void idCountersThatWentBack_areCounted_fromZero() {
        observer.on(new CoordEvent.IdRangeAllocated("order", 1, 11, LONG));
        assertThat(registry.get("coordkit.id.regressions").counter().count()).isZero();

        observer.on(new CoordEvent.IdCounterWentBack("order", 11, 1));
        assertThat(registry.get("coordkit.id.regressions").counter().count()).isOne();
    }

    private double waiting() {
        return registry.get("coordkit.lock.waiting").gauge().value();
    }

    private long acquired(String outcome) {
        return registry.get("coordkit.lock.acquire")
                .tags("backend", "memory", "family", "sku", "outcome", outcome)
                .timer()
                .count();
    }

    @Test
    void families_haveALimit_soThatLockNamesCannotFloodTheMetrics() {
        LockNameFamilies families = new LockNameFamilies(3);
        assertThat(families.of("sku:4711")).isEqualTo("sku");
        assertThat(families.of("order-item-17")).isEqualTo("order-item");
        assertThat(families.of("nightly report")).isEqualTo("nightly report");
        assertThat(families.of("customer/9")).isEqualTo("other");
        assertThat(families.of("sku:4712")).isEqualTo("sku");
        assertThat(families.of("4711")).isEqualTo("other");
        assertThat(families.of("a".repeat(1000))).isEqualTo("other");

        LockNameFamilies more = new LockNameFamilies(10);
        assertThat(more.of("cart-ab3f07c2-91d4-4e0b-8a51-3f9c6d2e7b10")).isEqualTo("cart");
        assertThat(more.of("cart-deadbeef-cafe-4e0b-8a51-3f9c6d2e7b10")).isEqualTo("cart");
        assertThat(more.of("ab3f07c2-91d4-4e0b-8a51-3f9c6d2e7b10")).isEqualTo("other");
        assertThat(more.of("sku4711")).isEqualTo("sku");
        assertThat(more.of("order-item")).isEqualTo("order-item");

        for (int i = 0; i < 5_000; i++) {
            String name = Integer.toString(i, 36).replaceAll("\\d", "x");
            observer.on(new CoordEvent.LockLost(name + ":1", i, "test"));
        }
        assertThat(registry.find("coordkit.lock.lost").counters())
                .hasSize(MicrometerObserver.DEFAULT_FAMILIES + 1)
                .allSatisfy(
                        counter -> assertThat(counter.getId().getTag("backend")).isEqualTo("none"));
    }

    @Test
    void transactions_areCountedByOutcome_withoutTheirIds(@TempDir Path directory) throws Exception {
        try (TxnLog log = FileTxnLog.open(directory.toUri());
                Tcc tcc = TccCoordinator.builder()
                        .log(log)
                        .observer(observer)
                        .participant(
                                "stock",
                                call -> CompletableFuture.completedFuture(
                                        call.operation() == Operation.TRY
                                                        && call.gid().equals("refused")
                                                ? new RefusedException("sold out").toReply()
                                                : new BranchReply.Done()))
                        .open()) {
            for (String gid : new String[] {"sold", "refused"}) {
                Outcome<String> outcome = tcc.begin(gid)
                        .timeout(LONG)
                        .awaitPhase2(LONG)
                        .run(tx -> tx.enlist(ParticipantType.of("stock", Codec.bytes()), new byte[0]));
                assertThat(outcome.gid()).isEqualTo(gid);
            }
        }
        for (String meter : new String[] {"coordkit.txn.decide", "coordkit.txn.finish"}) {
            for (String outcome : new String[] {"committed", "aborted"}) {
                assertThat(registry.get(meter)
                                .tags("backend", "tcc", "outcome", outcome)
                                .timer()
                                .count())
                        .isEqualTo(1);
            }
        }
        assertThat(registry.get("coordkit.txn.attention")
                        .tag("backend", "tcc")
                        .counter()
                        .count())
                .as("a counter that exists before the first such transaction")
                .isZero();
        observer.forBackend("tcc").on(new CoordEvent.TxnNeedsAttention("sold", "down"));
        observer.on(new CoordEvent.IdStalled("order", "allocator", LONG));
        assertThat(registry.get("coordkit.txn.attention").counter().count()).isEqualTo(1);
        assertThat(registry.get("coordkit.id.stalled")
                        .tags("tag", "order")
                        .timer()
                        .count())
                .isEqualTo(1);
        assertThat(registry.getMeters())
                .extracting(Meter::getId)
                .allSatisfy(
                        id -> assertThat(id.toString()).doesNotContain("sold").doesNotContain("refused"));
    }
}
