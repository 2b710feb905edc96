package io.coordkit.spring;

import static io.coordkit.spring.LockedApplication.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.lock.ReadWriteMutex;
import io.coordkit.spring.Locked.Mode;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** {@link Locked#mode} takes one side of a read-write lock. */
class LockedModesTest {
    private final LockedApplication application = new LockedApplication(List.of(), Catalog.class);
    private final Catalog catalog = application.bean(Catalog.class);
    private final ReadWriteMutex prices = application.bean(LockClient.class).readWrite("prices");

    @AfterEach
    void stop() {
        application.close();
    }

    static class Catalog {
        @Locked(value = "prices", mode = Mode.READ, maxWait = "0s")
        public long read(@Nullable Hold hold, Function<Hold, Long> work) {
            return work.apply(Objects.requireNonNull(hold));
        }

        @Locked(value = "prices", mode = Mode.WRITE, maxWait = "0s")
        public long write(@Nullable Hold hold, Function<Hold, Long> work) {
            return work.apply(Objects.requireNonNull(hold));
        }

        @Locked(value = "prices", mode = Mode.READ, atMost = "1h")
        public void readWithLease(@Nullable Hold hold, Consumer<Hold> work) {
            work.accept(Objects.requireNonNull(hold));
        }

        @Locked(value = "prices", mode = Mode.WRITE, atMost = "1h")
        public void writeWithLease(@Nullable Hold hold, Consumer<Hold> work) {
            work.accept(Objects.requireNonNull(hold));
        }

        @Locked(value = "#{#names}", each = true, mode = Mode.READ, maxWait = "0s")
        public Mono<String> readAll(List<String> names, Mono<String> work) {
            return work;
        }

        @Locked(value = "#{#name}", mode = Mode.WRITE, maxWait = "0s")
        public Mono<String> writeOne(String name, Mono<String> work) {
            return work;
        }

        @Locked(value = "#{#name}", maxWait = "0s")
        public long mutex(String name) {
            return 0;
        }
    }

    @Test
    void readersShareTheLock_andAWriterHasItAlone() throws Exception {
        try (Hold reader = prices.read().acquire(MAX_WAIT)) {
            assertThat(catalog.read(null, Hold::token)).isEqualTo(reader.token());
            assertThatThrownBy(() -> catalog.write(null, Hold::token)).isInstanceOf(LockTimeoutException.class);
        }
        try (Hold writer = prices.write().acquire(MAX_WAIT)) {
            assertThatThrownBy(() -> catalog.read(null, Hold::token)).isInstanceOf(LockTimeoutException.class);
            assertThatThrownBy(() -> catalog.write(null, Hold::token)).isInstanceOf(LockTimeoutException.class);
            writer.check();
        }
    }

    @Test
    void atMost_isALeaseOnBothSides() throws Exception {
        assertThatThrownBy(() -> catalog.readWithLease(null, LockedApplication::lose))
                .isInstanceOf(LockLostException.class);
        assertThatThrownBy(() -> catalog.writeWithLease(null, LockedApplication::lose))
                .isInstanceOf(LockLostException.class);
        prices.write().acquire(MAX_WAIT).close();
    }

    @Test
    void writerMayRead_andThenWriteAgain() {
        catalog.write(null, outer -> {
            assertThat(catalog.read(null, reader -> catalog.write(null, Hold::token)))
                    .isEqualTo(outer.token());
            return 0L;
        });
    }

    @Test
    void readerThatCallsAWriter_failsAtOnce_andLeavesTheLockFree() {
        assertThatThrownBy(() -> catalog.read(null, reader -> catalog.write(null, Hold::token)))
                .isInstanceOf(IllegalMonitorStateException.class)
                .hasMessageContainingAll("prices", "mode = WRITE");
        catalog.write(null, Hold::token);
    }

    @Test
    void mutexOfTheSameName_isNoReentry() throws Exception {
        try (Hold other = application.acquire("prices")) {
            assertThatThrownBy(() -> catalog.write(null, writer -> catalog.mutex(other.name())))
                    .isInstanceOf(LockTimeoutException.class);
        }
    }

    @Test
    void publishers_followTheSameRules() {
        Mono<Long> otherThread = Mono.delay(Duration.ofMillis(1));
        Mono<String> reading = catalog.readAll(List.of("prices", "taxes"), Mono.just("read"));
        assertThat(catalog.writeOne("prices", otherThread.then(reading)).block(MAX_WAIT))
                .isEqualTo("read");

        Mono<String> writing = otherThread.then(catalog.writeOne("taxes", Mono.just("written")));
        assertThatThrownBy(() ->
                        catalog.readAll(List.of("prices", "taxes"), writing).block(MAX_WAIT))
                .isInstanceOf(IllegalMonitorStateException.class);
    }

    static class Forgotten {
        @Locked(value = "sku:#{#sku}", mode = Mode.READ)
        public void show(String sku) {}

        @Locked("sku:#{#id}")
        public void change(String id) {}
    }

    static class Concatenated {
        @Locked("#{'pri' + 'ces'}")
        public void change() {}
    }

    static class WithoutText {
        @Locked(value = "#{#shop}:#{#sku}", mode = Mode.READ)
        public void show(String shop, String sku) {}

        @Locked("#{#kind}:#{#id}")
        public void change(String kind, String id) {}
    }

    @Test
    void writerWithoutAMode_stopsTheStart() {
        assertThatThrownBy(() -> new LockedApplication(List.of(), Forgotten.class))
                .rootCause()
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("show", "change", "mode = WRITE");
        assertThatThrownBy(() -> new LockedApplication(List.of(), Catalog.class, Concatenated.class))
                .rootCause()
                .hasMessageContaining("mode = WRITE");
        new LockedApplication(List.of(), WithoutText.class).close();
    }
}
