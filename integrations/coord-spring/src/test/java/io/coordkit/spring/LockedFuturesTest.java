package io.coordkit.spring;

import static io.coordkit.spring.LockedApplication.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.spring.Locked.IfBusy;
import io.coordkit.testkit.Patiently;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.concurrent.DelegatingSecurityContextRunnable;
import org.springframework.security.core.context.SecurityContextHolder;

/** Methods that return a future hold their lock until it has ended. */
class LockedFuturesTest {
    private static final LockedApplication application = new LockedApplication(List.of(), Payments.class, Setup.class);

    private final Payments payments = application.bean(Payments.class);
    private final String name = UUID.randomUUID().toString();
    private final CompletableFuture<Hold> started = new CompletableFuture<>();
    private final CompletableFuture<String> work = new CompletableFuture<>();

    @AfterAll
    static void stop() {
        application.close();
    }

    @EnableAsync
    static class Setup {
        @Bean
        TaskDecorator security() {
            return DelegatingSecurityContextRunnable::new;
        }
    }

    static class Payments {
        @Locked(value = "#{#name}", maxWait = "1m", atMost = "1h")
        public CompletableFuture<String> pay(
                String name, @Nullable Hold hold, Function<Hold, CompletableFuture<String>> work) {
            return work.apply(Objects.requireNonNull(hold));
        }

        @Locked(value = "#{#name}", maxWait = "0s", ifBusy = IfBusy.SKIP)
        public CompletionStage<String> ifFree(String name) {
            return CompletableFuture.completedStage("paid");
        }

        @Locked(value = "#{#name}", maxWait = "0s")
        public CompletableFuture<String> now(String name) {
            return CompletableFuture.completedFuture("paid");
        }

        @Async
        @Locked("#{#name}")
        public Future<String> async(String name, @Nullable Hold hold, Function<Hold, Future<String>> work) {
            return work.apply(Objects.requireNonNull(hold));
        }
    }

    private CompletableFuture<String> begin(Hold hold) {
        started.complete(hold);
        return work;
    }

    private static <T> T await(Future<T> future) throws Exception {
        return future.get(1, TimeUnit.MINUTES);
    }

    private void assertBusy() throws Exception {
        assertThat(await(payments.ifFree(name).toCompletableFuture())).isNull();
        assertThatThrownBy(() -> await(payments.now(name))).hasCauseInstanceOf(LockTimeoutException.class);
    }

    private void awaitReturn() {
        Patiently.await("the method has returned", MAX_WAIT, () -> work.getNumberOfDependents() > 0);
    }

    @Test
    void callerDoesNotWait_andTheLockLastsUntilTheFutureEnds() throws Exception {
        Hold other = application.acquire(name);
        CompletableFuture<String> result = payments.pay(name, null, this::begin);
        assertThat(started).isNotDone();
        other.close();
        awaitReturn();
        await(started).close();
        assertBusy();
        CompletableFuture<String> next = result.thenCompose(paid -> payments.ifFree(name));
        work.complete("done");
        assertThat(await(result)).isEqualTo("done");
        assertThat(await(next)).isEqualTo("paid");
    }

    @Test
    void cancel_keepsTheLockUntilTheWorkEnds() throws Exception {
        CompletableFuture<String> result = payments.pay(name, null, this::begin);
        awaitReturn();
        result.cancel(true);
        assertThat(work).isNotDone();
        assertBusy();
        work.complete("done");
        application.awaitFree(name);
    }

    @Test
    void cancelWhileWaiting_withdrawsTheCall() throws Exception {
        Hold other = application.acquire(name);
        payments.pay(name, null, this::begin).cancel(true);
        other.close();
        application.acquire(name).close();
        assertThat(started).isNotDone();
    }

    @Test
    void failures_reachTheCaller_andFreeTheLock() {
        IllegalStateException failure = new IllegalStateException("declined");
        assertThatThrownBy(() -> await(payments.pay(name, null, hold -> CompletableFuture.failedFuture(failure))))
                .hasCause(failure);
        assertThatThrownBy(() -> await(payments.pay(name, null, hold -> {
                    throw failure;
                })))
                .hasCause(failure);
        assertThat(application.isFree(name)).isTrue();
    }

    @Test
    void loss_failsTheFutureWhenTheWorkHasEnded() throws Exception {
        CompletableFuture<String> result = payments.pay(name, null, this::begin);
        awaitReturn();
        LockedApplication.lose(await(started));
        assertThat(result).isNotDone();
        work.complete("done");
        assertThatThrownBy(() -> await(result)).hasCauseInstanceOf(LockLostException.class);
    }

    @Test
    void method_neverStartsOnTheCallersThread_evenIfTheLockComesAtOnce() throws Exception {
        String caller = Thread.currentThread().getName();
        for (int i = 0; i < 1000; i++) {
            assertThat(await(payments.pay(
                            name,
                            null,
                            hold -> CompletableFuture.completedFuture(
                                    Thread.currentThread().getName()))))
                    .isNotEqualTo(caller);
        }
    }

    @Test
    void innerMethod_entersTheLockAgain() throws Exception {
        assertThat(await(payments.pay(name, null, hold -> payments.now(name)))).isEqualTo("paid");
        assertThat(application.isFree(name)).isTrue();
    }

    @Test
    void taskDecorator_carriesTheSecurityContext() throws Exception {
        SecurityContextHolder.getContext().setAuthentication(new TestingAuthenticationToken("ann", ""));
        try {
            Hold other = application.acquire(name);
            CompletableFuture<String> result = payments.pay(
                    name,
                    null,
                    hold -> CompletableFuture.completedFuture(
                            String.valueOf(SecurityContextHolder.getContext().getAuthentication())));
            other.close();
            assertThat(await(result)).contains("ann");
        } finally {
            SecurityContextHolder.clearContext();
        }
    }

    @Test
    void asyncMethod_keepsTheLockUntilItsFutureEnds() throws Exception {
        Future<String> result = payments.async(name, null, this::begin);
        awaitReturn();
        assertBusy();
        work.complete("done");
        assertThat(await(result)).isEqualTo("done");
        assertThat(application.isFree(name)).isTrue();
    }

    @Test
    void asyncMethodWithAPlainFuture_keepsTheLock_alsoAfterACancel() throws Exception {
        AtomicInteger waits = new AtomicInteger();
        FutureTask<String> task = new FutureTask<>(() -> "done") {
            @Override
            public String get() throws InterruptedException, ExecutionException {
                waits.incrementAndGet();
                return super.get();
            }
        };
        Future<String> result = payments.async(name, null, hold -> task);
        Patiently.await("the wait for the task", MAX_WAIT, () -> waits.get() == 1);
        result.cancel(true);
        Patiently.await("the wait after the interrupt", MAX_WAIT, () -> waits.get() == 2);
        assertBusy();
        task.run();
        application.awaitFree(name);
    }
}
