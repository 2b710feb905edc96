package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Locked methods with {@code spring.threads.virtual.enabled}. */
class VirtualThreadsTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final int CALLS = 200;

    @Configuration(proxyBeanMethods = false)
    @EnableAsync
    @EnableScheduling
    static class Tasks {}

    static class Work {
        private final CompletableFuture<String> scheduled = new CompletableFuture<>();

        public CompletableFuture<String> scheduled() {
            return scheduled;
        }

        @Scheduled(fixedDelay = 100)
        @Locked("report")
        public void report() {
            scheduled.complete(Thread.currentThread().toString());
        }

        @Async
        @Locked(value = "sku", maxWait = "1m")
        public CompletableFuture<Long> sell(@Nullable Hold hold) {
            return CompletableFuture.completedFuture(
                    Objects.requireNonNull(hold).token());
        }
    }

    @Test
    void lockedMethods_getTheirLocks() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        CoordkitAutoConfiguration.class,
                        TaskExecutionAutoConfiguration.class,
                        TaskSchedulingAutoConfiguration.class))
                .withUserConfiguration(Tasks.class)
                .withBean(Work.class)
                .withPropertyValues("coordkit.locks.uri=memory:virtual", "spring.threads.virtual.enabled=true")
                .run(context -> {
                    Work work = context.getBean(Work.class);
                    assertThat(work.scheduled())
                            .succeedsWithin(MAX_WAIT)
                            .asString()
                            .startsWith("VirtualThread[");
                    List<CompletableFuture<Long>> tokens = IntStream.range(0, CALLS)
                            .mapToObj(call -> work.sell(null))
                            .toList();
                    assertThat(tokens).allSatisfy(token -> assertThat(token).succeedsWithin(MAX_WAIT));
                    assertThat(tokens.stream().map(CompletableFuture::join)).doesNotHaveDuplicates();
                });
    }
}
