package io.coordkit.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.time.SystemScheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ThreadsTest {
    private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();

    @BeforeEach
    void setTenant() {
        TENANT.set("opener");
    }

    @AfterEach
    void removeTenant() {
        TENANT.remove();
    }

    @Test
    void threads_haveTheValuesOfTheOpener_whateverCallersAndEarlierThreadsSet() {
        Threads threads = Threads.ofOpener();
        TENANT.set("caller");
        String nested = threads.call("first", () -> {
            assertThat(TENANT.get()).isEqualTo("opener");
            TENANT.set("task");
            return threads.call("second", TENANT::get);
        });
        assertThat(nested).isEqualTo("opener");
        assertThat(TENANT.get()).isEqualTo("caller");
    }

    @Test
    void valueThatTheOpenerDidNotHave_isMissing() {
        TENANT.remove();
        Threads threads = Threads.ofOpener();
        TENANT.set("caller");
        assertThat(threads.call("task", () -> String.valueOf(TENANT.get()))).isEqualTo("null");
    }

    @Test
    void threads_areNamedDaemons_withTheClassLoaderOfTheOpener() {
        Thread current = Thread.currentThread();
        ClassLoader before = current.getContextClassLoader();
        ClassLoader application = new ClassLoader(before) {};
        current.setContextClassLoader(application);
        Threads threads = Threads.ofOpener();
        current.setContextClassLoader(before);

        Thread thread = threads.factory("worker").newThread(() -> {});
        assertThat(thread.getName()).isEqualTo("worker-1");
        assertThat(thread.isDaemon()).isTrue();
        assertThat(thread.getContextClassLoader()).isSameAs(application);
    }

    @Test
    void callersAtTheSameTime_eachGetAThreadOfTheirOwn() throws Exception {
        Threads threads = Threads.ofOpener();
        ThreadPoolExecutor callers = Threads.ofOpener().pool("caller", 8);
        try {
            var answers = IntStream.range(0, 64)
                    .mapToObj(i -> callers.submit(() -> {
                        TENANT.set("caller");
                        return threads.call(
                                "task-" + i, () -> Thread.currentThread().getName() + TENANT.get());
                    }))
                    .toList();
            for (int i = 0; i < answers.size(); i++) {
                assertThat(answers.get(i).get(1, TimeUnit.MINUTES)).isEqualTo("task-" + i + "opener");
            }
        } finally {
            callers.shutdown();
        }
    }

    @Test
    void interruptedCaller_getsTheException_andStaysInterrupted() {
        RuntimeException failure = new IllegalArgumentException();
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> Threads.ofOpener().call("task", () -> {
                    throw failure;
                }))
                .isSameAs(failure);
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void ownsCurrentThread_isTrueOnlyOnItsOwnThreads() {
        Threads threads = Threads.ofOpener();
        assertThat(threads.call("own", threads::ownsCurrentThread)).isTrue();
        assertThat(Threads.ofOpener().call("other", threads::ownsCurrentThread)).isFalse();
        assertThat(threads.ownsCurrentThread()).isFalse();
    }

    @Test
    void timer_hasTheValuesOfItsOpener_althoughALaterCallerStartsIt() throws Exception {
        try (SystemScheduler timer = new SystemScheduler("timer")) {
            TENANT.set("caller");
            CompletableFuture<String> seen = new CompletableFuture<>();
            timer.schedule(Duration.ZERO, () -> seen.complete(TENANT.get()));
            assertThat(seen.get(1, TimeUnit.MINUTES)).isEqualTo("opener");
        }
    }
}
