package io.coordkit.id.snowflake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.id.spi.WorkerRecords;
import io.coordkit.observe.CoordEvent;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.id.MemoryWorkers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class SharedWorkerStoresTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private final Store first = new Store();
    private final Store second = new Store();
    private final Map<String, String> settings = new HashMap<>();
    private final List<CoordEvent> events = new CopyOnWriteArrayList<>();

    private static final class Store implements Supplier<WorkerRecords> {
        final AtomicInteger opened = new AtomicInteger();
        final AtomicInteger closed = new AtomicInteger();
        final AtomicInteger waiting = new AtomicInteger();
        volatile CompletableFuture<Boolean> answers = CompletableFuture.completedFuture(true);

        @Override
        public WorkerRecords get() {
            opened.incrementAndGet();
            return new MemoryWorkers(InstantSource.system()) {
                @Override
                public Records read(String tag, int worker, Duration window) {
                    waiting.incrementAndGet();
                    answers.join();
                    waiting.decrementAndGet();
                    return super.read(tag, worker, window);
                }

                @Override
                public void close() {
                    closed.incrementAndGet();
                }
            };
        }
    }

    private void sequence(String tag, String store, String user) {
        Map.of("type", "snowflake", "worker-store", store, "worker-user", user, "window", "200ms", "patience", "1m")
                .forEach((key, value) -> settings.put("coordkit.ids." + tag + "." + key, value));
    }

    private Coordkit open() {
        return Coordkit.open(
                CoordkitConfig.fromMap(settings).withClients(Map.of("first", first, "second", second)), events::add);
    }

    private void awaitRenewalsOf(String tag) {
        events.clear();
        Patiently.await(
                "three renewals",
                MAX_WAIT,
                () -> events.stream()
                                .filter(event -> event instanceof CoordEvent.WorkerLeaseRenewed renewed
                                        && renewed.tag().equals(tag))
                                .count()
                        >= 3);
    }

    @Test
    void sequencesWithEqualStoreSettings_shareAConnection_untilTheLastOneCloses() {
        sequence("invoice", "app:first", "shop");
        sequence("order", "app:first", "shop");
        settings.put("coordkit.ids.order.layout", "javascript");
        try (Coordkit kit = open()) {
            assertThat(first.opened).hasValue(1);

            kit.ids("invoice").close();

            awaitRenewalsOf("order");
            assertThat(first.closed).hasValue(0);
        }
        assertThat(first.closed).hasValue(1);
    }

    @Test
    void anotherAccountOrAnotherKit_getsItsOwnConnection() {
        sequence("invoice", "app:first", "accounting");
        sequence("order", "app:first", "shop");
        try (Coordkit one = open();
                Coordkit other = open()) {
            assertThat(List.of(one.ids("order").next(), other.ids("order").next()))
                    .allMatch(id -> id > 0);
            assertThat(first.opened).hasValue(4);
        }
    }

    @Test
    void anUnknownSettingOfALaterSequence_isRejected_andNothingStaysOpen() {
        sequence("invoice", "app:first", "shop");
        sequence("order", "app:first", "shop");
        settings.put("coordkit.ids.order.worker-pasword", "secret");

        assertThatThrownBy(this::open).hasMessageContaining("Unknown setting coordkit.ids.order.worker-pasword");
        assertThat(first.closed).hasValue(first.opened.get());
    }

    @Test
    void aHangingStore_delaysNoHeartbeatOfAnotherStore() {
        for (int i = 0; i < 20; i++) {
            sequence("event" + i, "app:first", "shop");
        }
        sequence("order", "app:second", "shop");
        try (Coordkit kit = open()) {
            first.answers = new CompletableFuture<>();
            try {
                Patiently.await("hanging renewals", MAX_WAIT, () -> first.waiting.get() >= 3);

                awaitRenewalsOf("order");
                assertThat(kit.ids("order").next()).isPositive();
            } finally {
                first.answers.complete(true);
            }
            awaitRenewalsOf("event7");
        }
    }
}
