package io.coordkit.spring;

import static io.coordkit.spring.LockedApplication.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.lock.MultiHold;
import io.coordkit.spring.Locked.IfBusy;
import io.coordkit.testkit.Patiently;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** {@link Locked} takes one lock for each element of a collection. */
class LockedEachTest {
    private static final List<String> BASKET = List.of("pen", "book", "ink", "pen");

    private final LockedApplication application = new LockedApplication(List.of(), Stock.class);
    private final Stock stock = application.bean(Stock.class);

    @AfterEach
    void stop() {
        application.close();
    }

    static class Stock {
        @Locked(value = "sku:#{#skus}", maxWait = "1m", atMost = "1h")
        public <T> T checkout(Object skus, @Nullable MultiHold holds, Function<MultiHold, T> work) {
            return work.apply(Objects.requireNonNull(holds));
        }

        @Locked(value = "sku:#{#skus}", maxWait = "50ms")
        public void soon(List<String> skus) {}

        @Locked(value = "sku:#{#skus}", maxWait = "0s", ifBusy = IfBusy.SKIP)
        public boolean ifFree(List<String> skus) {
            return true;
        }

        @Locked(value = "#{#shop}:#{#skus}:stock", each = true)
        public Set<String> names(Object shop, Object skus, @Nullable MultiHold holds) {
            return Objects.requireNonNull(holds).names();
        }

        @Locked(value = "sku:#{#sku}", maxWait = "0s")
        public <T> T sell(String sku, @Nullable Hold hold, Function<Hold, T> work) {
            return work.apply(Objects.requireNonNull(hold));
        }

        @Locked(value = "sku:#{#skus}", maxWait = "1m")
        public CompletableFuture<String> later(List<String> skus, Supplier<CompletableFuture<String>> work) {
            return work.get();
        }

        @Locked(value = "sku:#{#skus}", maxWait = "0s")
        public Mono<String> reactive(List<String> skus, Mono<String> work) {
            return work;
        }

        @Locked("sku:#{#key}")
        public String asOne(Object key, @Nullable Hold hold) {
            return Objects.requireNonNull(hold).name();
        }

        @Locked("sku:#{#key}")
        public Set<String> namesOf(Object key, @Nullable MultiHold holds) {
            return Objects.requireNonNull(holds).names();
        }

        @Locked(value = "sku:#{#key}", atLeast = "1s", atMost = "1m")
        public void keep(Object key) {}

        @Locked("sku:#{#key.toString()}")
        public String composite(List<String> key, @Nullable Hold hold) {
            return Objects.requireNonNull(hold).name();
        }
    }

    private List<String> locked() {
        LockClient locks = application.bean(LockClient.class);
        return Stream.of("book", "ink", "pen")
                .filter(sku -> locks.mutex("sku:" + sku).asReentrantLock().isLocked())
                .toList();
    }

    private void awaitLocked(String... skus) {
        Patiently.await("locks on " + List.of(skus), MAX_WAIT, () -> locked().equals(List.of(skus)));
    }

    @Test
    void eachElement_isLockedUntilTheMethodEnds_evenIfItClosesItsHolds() {
        List<String> inside = stock.checkout(BASKET, null, holds -> {
            holds.close();
            return locked();
        });
        assertThat(inside).containsExactly("book", "ink", "pen");
        assertThat(locked()).isEmpty();
    }

    @Test
    void names_comeFromCollectionsAndArrays() {
        assertThat(stock.names("shop", new int[] {2, 1, 2}, null)).containsExactly("shop:1:stock", "shop:2:stock");
        assertThat(stock.names("shop", Set.of(), null)).isEmpty();
        assertThat(stock.names("shop", IntStream.range(0, 3_000).toArray(), null))
                .hasSize(3_000);
    }

    @Test
    void valuesThatWouldLockTheWrongNames_areRejected() {
        assertThatThrownBy(() -> stock.names("shop", "book,pen", null)).hasMessageContaining("needs an expression");
        assertThatThrownBy(() -> stock.names(BASKET, BASKET, null)).hasMessageContaining("second collection");
        assertThatThrownBy(() -> stock.names("shop", Arrays.asList("a", null), null))
                .hasMessageContaining("contains null");
        assertThatThrownBy(() -> stock.names("shop", List.of(BASKET), null)).hasMessageContaining("Flatten");
        assertThatThrownBy(() -> stock.names("shop", List.of(new Object()), null))
                .hasMessageContaining("toString");
        assertThatThrownBy(() -> stock.soon(List.of("book", "x".repeat(2_000)))).hasMessageContaining("1024 bytes");
        awaitLocked();
    }

    @Test
    void oneBusyElement_leavesAllOthersFree() throws Exception {
        Hold other = application.acquire("sku:pen");
        assertThat(stock.ifFree(BASKET)).isFalse();
        assertThatThrownBy(() -> stock.soon(BASKET)).isInstanceOf(LockTimeoutException.class);
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> stock.checkout(BASKET, null, holds -> true)).hasMessageContaining("interrupted");
        assertThat(Thread.interrupted()).isTrue();
        awaitLocked("pen");
        other.close();
        stock.checkout(BASKET, null, holds -> true);
    }

    @Test
    void singleLocksAndCollections_reenterEachOther() {
        boolean sameToken = stock.checkout(
                BASKET, null, holds -> stock.sell("ink", null, hold -> hold.token() == holds.token("sku:ink")));
        assertThat(sameToken).isTrue();

        List<String> afterInner = stock.sell("ink", null, hold -> {
            assertThat(stock.<Long>checkout(BASKET, null, holds -> holds.token("sku:ink")))
                    .isEqualTo(hold.token());
            return locked();
        });
        assertThat(afterInner).containsExactly("ink");
        assertThat(locked()).isEmpty();
    }

    @Test
    void lossOfOneElement_failsTheCall() {
        assertThatThrownBy(() -> stock.checkout(BASKET, null, holds -> {
                    LockedApplication.lose(holds.hold("sku:ink"));
                    return true;
                }))
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining("sku:ink");
        awaitLocked();
    }

    @Test
    void future_takesTheLocksInOrder_andKeepsThemUntilItEnds() throws Exception {
        Hold other = application.acquire("sku:ink");
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> result = stock.later(BASKET, () -> work);
        awaitLocked("book", "ink");
        other.close();
        Patiently.await("the method has returned", MAX_WAIT, () -> work.getNumberOfDependents() > 0);
        assertThat(locked()).containsExactly("book", "ink", "pen");
        work.complete("sold");
        assertThat(result.get(1, TimeUnit.MINUTES)).isEqualTo("sold");
        assertThat(locked()).isEmpty();
    }

    @Test
    void cancelWhileWaiting_releasesTheFirstLocks() throws Exception {
        Hold other = application.acquire("sku:pen");
        CompletableFuture<String> result = stock.later(BASKET, CompletableFuture::new);
        awaitLocked("book", "ink", "pen");
        result.cancel(false);
        awaitLocked("pen");
        other.close();
        awaitLocked();
    }

    @Test
    void publisher_reentersTheLocksOfItsSubscription() {
        Mono<String> inner = stock.reactive(List.of("ink", "pen"), Mono.fromSupplier(() -> String.join(" ", locked())));
        Mono<String> onOtherThread = Mono.delay(Duration.ofMillis(1)).then(inner);
        assertThat(stock.reactive(List.of("book", "ink"), onOtherThread).block(MAX_WAIT))
                .isEqualTo("book ink pen");
        assertThat(locked()).isEmpty();
    }

    @Test
    void collectionsAndMaps_needNoAttribute() {
        assertThat(stock.namesOf(BASKET, null)).containsExactly("sku:book", "sku:ink", "sku:pen");
        assertThat(stock.namesOf(Map.of("pen", 2, "ink", 1), null)).containsExactly("sku:ink", "sku:pen");
        assertThat(stock.namesOf("pen", null)).containsExactly("sku:pen");
    }

    @Test
    void whatNeedsOneLock_isRejectedForACollection_unlessItIsACompositeKey() {
        assertThatThrownBy(() -> stock.asOne(BASKET, null)).hasMessageContainingAll("MultiHold", ".toString()");
        assertThatThrownBy(() -> stock.keep(BASKET)).hasMessageContaining("Remove atLeast");
        assertThat(locked()).isEmpty();
        assertThat(stock.composite(List.of("book", "pen"), null)).isEqualTo("sku:[book, pen]");
    }
}
