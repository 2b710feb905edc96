package io.coordkit.spring;

import static io.coordkit.spring.LockedApplication.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** A {@link Locked} call waits for the store to free its lock, but for a second at most. */
class LockedReleaseTest {
    private final LockedApplication application = new LockedApplication(List.of(), Orders.class, SilentStore.class);
    private final SilentStore store = application.bean(SilentStore.class);

    @AfterEach
    void stop() {
        store.acknowledged.complete(null);
        application.close();
    }

    /** Acknowledges no release until the test allows it. */
    static class SilentStore {
        volatile CompletableFuture<Void> acknowledged = new CompletableFuture<>();
        final AtomicInteger releases = new AtomicInteger();

        @Bean
        LockClient locks() {
            LockBackend backend = (LockBackend) silent(MemoryLocks.create().backend(), LockBackend.class);
            return Locks.on(backend, LockOptions.DEFAULTS, LockRuntime.standard(CoordObserver.NONE));
        }

        private Object silent(Object target, Class<?> type) {
            ProxyFactory proxy = new ProxyFactory(type, (MethodInterceptor) call -> {
                Object result = call.proceed();
                if (result instanceof Candidacy request) {
                    return silent(request, Candidacy.class);
                }
                if (!call.getMethod().getName().equals("abandon")) {
                    return result;
                }
                releases.incrementAndGet();
                return acknowledged;
            });
            proxy.setTarget(target);
            return proxy.getProxy();
        }
    }

    static class Orders {
        @Locked("#{#name}")
        public String plain(String name) {
            return "placed";
        }

        @Locked("future")
        public CompletableFuture<String> future() {
            return CompletableFuture.completedFuture("placed");
        }

        @Locked("#{#name}")
        public CompletableFuture<String> later(String name, CompletableFuture<String> work) {
            return work;
        }

        @Locked(value = "#{#names}", each = true)
        public CompletableFuture<String> each(List<String> names, CompletableFuture<String> work) {
            return work;
        }

        @Locked("#{#name}")
        public Mono<String> mono(String name, Mono<String> result) {
            return result;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "future", "mono", "failing mono"})
    void withoutAnAnswerToTheRelease_theResultComesAfterASecond(String kind) {
        Orders orders = application.bean(Orders.class);
        Mono<String> placed = Mono.just("placed");
        Mono<String> failing = Mono.error(new IllegalStateException("sold out"));
        long start = System.nanoTime();
        switch (kind) {
            case "plain" -> assertThat(orders.plain(kind)).isEqualTo("placed");
            case "future" ->
                assertThat(orders.future()).succeedsWithin(MAX_WAIT).isEqualTo("placed");
            case "mono" -> assertThat(orders.mono(kind, placed).block(MAX_WAIT)).isEqualTo("placed");
            default ->
                assertThatThrownBy(() -> orders.mono(kind, failing).block(MAX_WAIT))
                        .hasMessage("sold out");
        }
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isBetween(Duration.ofSeconds(1), Duration.ofSeconds(5));
    }

    @ParameterizedTest
    @ValueSource(strings = {"later future", "later mono"})
    void callbacks_runOnTheThreadThatEndsTheWork_afterTheRelease(String kind) {
        long start = System.nanoTime();
        assertThat(threadOfCallback(kind, end -> new Thread(end, "worker").start()))
                .isEqualTo("worker");
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"future", "mono", "each"})
    void afterOneTimeout_noThreadWaits_untilTheStoreAnswers(String kind) {
        Executor worker = end -> new Thread(end, "worker").start();
        assertThat(threadOfCallback("first " + kind, worker)).isEqualTo("worker");
        assertThat(threadOfCallback("second " + kind, worker)).isNotEqualTo("worker");

        store.acknowledged.complete(null);
        store.acknowledged = new CompletableFuture<>(); // an instant answer would keep any callback on its thread
        assertThat(threadOfCallback("third " + kind, worker)).isEqualTo("worker");
    }

    @Test
    void anEventLoop_doesNotWaitForTheRelease() {
        Scheduler loop = Schedulers.newSingle("loop");
        try {
            assertThat(threadOfCallback("loop", loop::schedule)).doesNotStartWith("loop");
        } finally {
            loop.dispose();
        }
    }

    @Test
    void aTransactionThatEndsTheWork_keepsTheLock_andDoesNotWaitForItsRelease() {
        TransactionTemplate transaction =
                new TransactionTemplate(new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));

        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> result = application.bean(Orders.class).later("transaction", work);
        Patiently.await("the start of the work", MAX_WAIT, () -> work.getNumberOfDependents() > 0);
        transaction.executeWithoutResult(status -> {
            work.complete("placed");
            assertThat(result).succeedsWithin(MAX_WAIT);
            assertThat(store.releases).hasValue(0);
        });
        Patiently.await("the release", MAX_WAIT, () -> store.releases.get() == 1);
    }

    /** Ends the work of a locked method on the executor, and returns the thread on which the caller's callback runs. */
    private String threadOfCallback(String kind, Executor executor) {
        Orders orders = application.bean(Orders.class);
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> result = kind.endsWith("mono")
                ? orders.mono(kind, Mono.fromFuture(work)).flux().last().toFuture()
                : kind.endsWith("each") ? orders.each(List.of(kind, kind + " too"), work) : orders.later(kind, work);
        CompletableFuture<String> thread =
                result.thenApply(placed -> Thread.currentThread().getName());
        Patiently.await("the start of the work", MAX_WAIT, () -> work.getNumberOfDependents() > 0);
        executor.execute(() -> work.complete("placed"));
        Patiently.await("the callback", MAX_WAIT, thread::isDone); // a thread in join could run the callback itself
        return thread.join();
    }

    @Test
    void theCallersTransaction_doesNotKeepItsConnectionForTheReleases() {
        Orders orders = application.bean(Orders.class);
        JdbcTransactionManager manager = new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        TransactionStatus caller = manager.getTransaction(null);
        IntStream.range(0, 10).forEach(item -> orders.plain("item " + item));
        long start = System.nanoTime();
        manager.commit(caller);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(5));
    }
}
