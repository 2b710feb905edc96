package io.coordkit.internal.concurrent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class SharedTimerTest {
    private static final Duration SOON = Duration.ofMillis(10);
    private static final Duration NEVER = Duration.ofDays(1);

    private static <T> T onTimer(Supplier<T> task) throws Exception {
        return CompletableFuture.supplyAsync(task, each -> SharedTimer.after(Duration.ZERO, each))
                .get(1, MINUTES);
    }

    private static void awaitEnd(Thread thread) throws InterruptedException {
        thread.join(MINUTES.toMillis(1));
        assertThat(thread.isAlive()).isFalse();
    }

    @Test
    void timeouts_endTheirFutures_whileTheApplicationBlocksTheTimerOfTheJdk() throws Exception {
        CompletableFuture<String> slowFallback = new CompletableFuture<>();
        CompletableFuture.delayedExecutor(0, TimeUnit.SECONDS, Runnable::run).execute(slowFallback::join);
        try {
            assertThatThrownBy(() -> SharedTimer.failAfter(SOON, new CompletableFuture<>())
                            .get(1, MINUTES))
                    .hasCauseInstanceOf(TimeoutException.class);
            assertThat(SharedTimer.completeAfter(SOON, "late", new CompletableFuture<>())
                            .get(1, MINUTES))
                    .isEqualTo("late");
        } finally {
            slowFallback.complete("done");
        }
    }

    @Test
    void thread_endsWhenAllFuturesAreComplete_andReturnsForTheNextTask() throws Exception {
        CompletableFuture<String> call = SharedTimer.failAfter(NEVER, new CompletableFuture<>());
        Thread first = onTimer(Thread::currentThread);

        call.complete("answer");

        awaitEnd(first);
        assertThat(onTimer(Thread::currentThread).isDaemon()).isTrue();
    }

    @Test
    void thread_endsAfterTheLastAnswerOfAStore_andDoesNotWaitForItsTimeout() throws Exception {
        CompletableFuture<String> call = new CallTimeouts(NEVER).limit(new CompletableFuture<>());
        Thread timer = onTimer(Thread::currentThread);

        call.complete("answer");

        awaitEnd(timer);
    }

    @Test
    void thread_hasNothingOfTheCallerThatStartsIt() throws Exception {
        awaitEnd(onTimer(Thread::currentThread));
        InheritableThreadLocal<String> tenant = new InheritableThreadLocal<>();
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        tenant.set("north");
        Thread.currentThread().setContextClassLoader(new ClassLoader() {});
        try {
            assertThat(onTimer(tenant::get)).isNull();
            assertThat(onTimer(Thread::currentThread).getContextClassLoader())
                    .isSameAs(SharedTimer.class.getClassLoader());
        } finally {
            tenant.remove();
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    @Test
    void failedTask_isLogged_andLaterTasksRun() throws Exception {
        PrintStream before = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, UTF_8));
        try {
            SharedTimer.after(Duration.ZERO, () -> {
                throw new IllegalStateException("a defect");
            });
            assertThat(onTimer(() -> "later")).isEqualTo("later");
        } finally {
            System.setErr(before);
        }
        assertThat(log.toString(UTF_8)).contains("ERROR", "A scheduled task failed", "a defect");
    }
}
