package io.coordkit.spring;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.lock.MultiHold;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordEvent.LockAcquired;
import io.coordkit.observe.CoordEvent.LockRequested;
import io.coordkit.spring.Locked.Mode;
import io.coordkit.testkit.time.ManualScheduler;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;

/** With {@link Locked#each}, the lease begins when the method has all locks. The last lock, the pen, takes 4 s. */
class LockedEachLeaseTest {
    private static final List<String> BASKET = List.of("book", "pen");
    private static final Duration ALMOST_THE_LEASE = Duration.ofMillis(4_800);

    private final LockedApplication application = new LockedApplication(List.of(), Stock.class, SlowPen.class);
    private final Stock stock = application.bean(Stock.class);
    private final SlowPen store = application.bean(SlowPen.class);

    @AfterEach
    void stop() {
        store.lateAnswer.completeExceptionally(new IllegalStateException("no answer"));
        application.close();
    }

    static class Stock {
        @Locked(value = "#{#skus}", each = true, atMost = "5s")
        public Duration checkout(List<String> skus, @Nullable MultiHold holds) {
            return Objects.requireNonNull(holds).remaining();
        }

        @Locked(value = "#{#skus}", each = true, atMost = "5s", mode = Mode.READ)
        public Duration read(List<String> skus, @Nullable MultiHold holds) {
            return Objects.requireNonNull(holds).remaining();
        }

        @Locked(value = "#{#skus}", each = true, atMost = "5s")
        public CompletableFuture<String> thread(List<String> skus) {
            return CompletableFuture.completedFuture(Thread.currentThread().getName());
        }

        @Locked(value = "#{#skus}", each = true, atMost = "1h")
        public Duration after(List<String> skus, @Nullable MultiHold holds, Runnable inner) {
            inner.run();
            return Objects.requireNonNull(holds).remaining();
        }
    }

    static class SlowPen {
        final ManualScheduler time = new ManualScheduler();
        final CompletableFuture<Renewal> lateAnswer = new CompletableFuture<>();
        volatile boolean hangsAtTheEnd;
        volatile boolean hasPen;

        @Bean
        LockClient locks() {
            LockBackend memory = MemoryLocks.under(time).backend();
            LockBackend hanging = proxy(LockBackend.class, (proxy, method, arguments) -> {
                Object result = method.invoke(memory, arguments);
                return result instanceof Candidacy request ? hanging(request) : result;
            });
            return Locks.on(
                    hanging,
                    LockOptions.DEFAULTS,
                    new LockRuntime(
                            time, Executors.newSingleThreadExecutor(task -> new Thread(task, "callbacks")), this::on));
        }

        private Candidacy hanging(Candidacy request) {
            return proxy(
                    Candidacy.class,
                    (proxy, method, arguments) ->
                            hangsAtTheEnd && hasPen && method.getName().equals("keepFor")
                                    ? lateAnswer
                                    : method.invoke(request, arguments));
        }

        private static <T> T proxy(Class<T> type, InvocationHandler handler) {
            return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
        }

        private void on(CoordEvent event) {
            if (event instanceof LockRequested requested && requested.lock().equals("pen")) {
                time.advance(ofSeconds(4));
            } else if (event instanceof LockAcquired acquired && acquired.lock().equals("pen")) {
                hasPen = true;
            }
        }
    }

    @Test
    void theMethod_getsItsWholeLease() {
        assertThat(stock.checkout(BASKET, null)).isGreaterThan(ALMOST_THE_LEASE);
        assertThat(stock.read(BASKET, null)).isGreaterThan(ALMOST_THE_LEASE);
    }

    @Test
    void aReenteredLock_keepsItsLongerLease() {
        assertThat(stock.after(List.of("book"), null, () -> stock.checkout(BASKET, null)))
                .isGreaterThan(ofMinutes(50));
    }

    /** The timer that ends the wait for the answer must not run the method. */
    @Test
    void anUnansweredExtension_onlyWarns() throws Exception {
        store.hangsAtTheEnd = true;
        try (Warnings warnings = new Warnings(Locked.class.getName())) {
            assertThat(stock.thread(BASKET).get(1, TimeUnit.MINUTES)).isEqualTo("callbacks");
            assertThat(warnings.texts()).singleElement().asString().contains("thread", "less than its atMost", "book");
        }
    }
}
