package io.coordkit.spring;

import static io.coordkit.spring.LockedApplication.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.spring.Locked.IfBusy;
import io.coordkit.testkit.Patiently;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Methods that return a {@link Mono} or a {@link Flux} lock for each subscription. */
class LockedPublishersTest {
    private static final LockedApplication application = new LockedApplication(List.of(), Prices.class);

    private final Prices prices = application.bean(Prices.class);
    private final String name = UUID.randomUUID().toString();
    private final CompletableFuture<Hold> started = new CompletableFuture<>();
    private final CompletableFuture<String> work = new CompletableFuture<>();

    @AfterAll
    static void stop() {
        application.close();
    }

    static class Prices {
        @Locked(value = "#{#name}", maxWait = "1m", atMost = "1h")
        public Mono<String> one(String name, @Nullable Hold hold, Function<Hold, Mono<String>> work) {
            return work.apply(Objects.requireNonNull(hold));
        }

        @Locked("#{#name}")
        public Flux<Integer> many(String name, Flux<Integer> work) {
            return work;
        }

        @Locked(value = "#{#name}", maxWait = "0s", ifBusy = IfBusy.SKIP)
        public Mono<String> ifFree(String name) {
            return Mono.just("free");
        }

        @Locked(value = "#{#name}", maxWait = "0s")
        public Publisher<String> now(String name) {
            return Mono.just("free");
        }
    }

    private Mono<String> begin(Hold hold) {
        started.complete(hold);
        return Mono.fromFuture(work);
    }

    private void awaitSubscription() {
        Patiently.await("the subscription", MAX_WAIT, () -> work.getNumberOfDependents() > 0);
    }

    @Test
    void eachSubscription_locksAndCallsTheMethod() {
        Mono<String> token =
                prices.one(name, null, hold -> Mono.fromSupplier(() -> hold.isHeld() + " " + hold.token()));
        assertThat(application.isFree(name)).isTrue();
        assertThat(token.repeat(2).collectList().block(MAX_WAIT))
                .hasSize(3)
                .doesNotHaveDuplicates()
                .allMatch(text -> text.startsWith("true"));
    }

    @Test
    void subscriberDoesNotWait_andTheLockIsFreeBeforeItGetsTheResult() throws Exception {
        Hold other = application.acquire(name);
        CompletableFuture<?> result = prices.one(name, null, this::begin)
                .flatMap(price -> prices.ifFree(name))
                .toFuture();
        assertThat(started).isNotDone();
        other.close();
        awaitSubscription();
        assertThat(prices.ifFree(name).block(MAX_WAIT)).isNull();
        assertThatThrownBy(() -> Mono.from(prices.now(name)).block(MAX_WAIT)).isInstanceOf(LockTimeoutException.class);
        work.complete("7");
        assertThat(result.get(1, TimeUnit.MINUTES)).isEqualTo("free");
    }

    @Test
    void flux_holdsTheLockForAllElements_andPassesDemandOn() {
        AtomicInteger made = new AtomicInteger();
        Flux<Integer> endless = Flux.generate(sink -> sink.next(made.incrementAndGet()));
        assertThat(prices.many(name, endless)
                        .take(3)
                        .map(each -> application.isFree(name))
                        .collectList()
                        .block(MAX_WAIT))
                .containsExactly(false, false, false);
        application.awaitFree(name);
        assertThat(made).hasValue(3);
    }

    @Test
    void cancel_reachesTheWork_andThenFreesTheLock() {
        CompletableFuture<Boolean> heldAtCancel = new CompletableFuture<>();
        Disposable subscription = prices.one(
                        name, null, hold -> begin(hold).doOnCancel(() -> heldAtCancel.complete(hold.isHeld())))
                .subscribe();
        awaitSubscription();
        subscription.dispose();
        assertThat(heldAtCancel).succeedsWithin(MAX_WAIT).isEqualTo(true);
        application.awaitFree(name);
    }

    @Test
    void cancelWhileTheMethodRuns_keepsTheLockUntilItReturns() throws Exception {
        Disposable subscription = prices.one(name, null, hold -> {
                    started.complete(hold);
                    return Mono.just(work.join());
                })
                .subscribe();
        Hold hold = started.get(1, TimeUnit.MINUTES);
        subscription.dispose();
        assertThat(hold.isHeld()).isTrue();
        work.complete("7");
        application.awaitFree(name);
    }

    @Test
    void cancelAtAnyMoment_neverLeavesTheLockTaken() throws Exception {
        for (int i = 0; i < 300; i++) {
            Disposable subscription =
                    prices.one(name, null, hold -> Mono.never()).subscribe();
            for (int spin = 0; spin < i * 20; spin++) {
                Thread.onSpinWait();
            }
            subscription.dispose();
            application.acquire(name).close();
        }
    }

    @Test
    void method_neverStartsOnTheSubscribersThread_evenIfTheLockComesAtOnce() {
        Mono<String> thread =
                prices.one(name, null, hold -> Mono.just(Thread.currentThread().getName()));
        for (int i = 0; i < 1000; i++) {
            assertThat(thread.block(MAX_WAIT))
                    .isNotEqualTo(Thread.currentThread().getName());
        }
    }

    @Test
    void loss_cancelsTheWork_andFailsTheSubscriber() throws Exception {
        CompletableFuture<?> result = prices.one(name, null, this::begin).toFuture();
        awaitSubscription();
        LockedApplication.lose(started.join());
        assertThatThrownBy(() -> result.get(1, TimeUnit.MINUTES)).hasCauseInstanceOf(LockLostException.class);
        assertThat(work).isCancelled();
    }

    @Test
    void failure_reachesTheSubscriber_andFreesTheLock() {
        assertThatThrownBy(() -> prices.one(name, null, hold -> Mono.error(new IllegalStateException("no price")))
                        .block(MAX_WAIT))
                .hasMessage("no price");
        assertThat(application.isFree(name)).isTrue();
    }

    @Test
    void innerPublisher_seesTheContext_andEntersTheLockOnAnyThread() {
        Mono<String> inner = Mono.delay(Duration.ofMillis(1))
                .then(prices.ifFree(name))
                .flatMap(free -> Mono.deferContextual(context -> Mono.just(free + " for " + context.get("user"))));
        assertThat(prices.one(name, null, hold -> inner)
                        .contextWrite(context -> context.put("user", "ann"))
                        .block(MAX_WAIT))
                .isEqualTo("free for ann");
    }
}
