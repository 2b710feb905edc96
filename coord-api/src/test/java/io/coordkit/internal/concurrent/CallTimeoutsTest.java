package io.coordkit.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class CallTimeoutsTest {
    private static final Duration LIMIT = Duration.ofMillis(200);

    private final CallTimeouts timeouts = new CallTimeouts(LIMIT);

    @Test
    void callsWithoutAnswer_endAfterTheLimit() throws Exception {
        long begun = System.nanoTime();
        CompletableFuture<String> first = timeouts.limit(new CompletableFuture<>());
        TimeUnit.NANOSECONDS.sleep(LIMIT.dividedBy(2).toNanos());
        long later = System.nanoTime();
        CompletableFuture<String> second = timeouts.limit(new CompletableFuture<>());
        assertTimeout(first);
        assertThat(System.nanoTime() - begun).isGreaterThanOrEqualTo(LIMIT.toNanos());
        assertTimeout(second);
        assertThat(System.nanoTime() - later).isGreaterThanOrEqualTo(LIMIT.toNanos());
        assertTimeout(timeouts.limit(new CompletableFuture<>()));
    }

    @Test
    void answeredCall_keepsItsAnswer() throws Exception {
        CompletableFuture<String> answered = timeouts.limit(new CompletableFuture<>());
        answered.complete("yes");
        assertTimeout(timeouts.limit(new CompletableFuture<>()));
        assertThat(answered).isCompletedWithValue("yes");
    }

    private static void assertTimeout(CompletableFuture<?> call) {
        assertThatThrownBy(() -> call.get(1, TimeUnit.MINUTES))
                .hasCauseInstanceOf(TimeoutException.class)
                .hasMessageContaining("no answer within 200 ms");
    }
}
