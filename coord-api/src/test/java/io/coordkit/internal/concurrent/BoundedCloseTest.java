package io.coordkit.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class BoundedCloseTest {
    private static final Duration LONG = Duration.ofMinutes(4);

    @Test
    void close_isWaitedForDespiteInterrupt() {
        AtomicBoolean closed = new AtomicBoolean();
        Thread.currentThread().interrupt();
        assertThat(BoundedClose.run("test", LONG, () -> closed.set(true))).isTrue();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(closed).isTrue();
    }

    @Test
    void hangingClose_continuesInBackground() throws Exception {
        CountDownLatch answer = new CountDownLatch(1);
        CountDownLatch closed = new CountDownLatch(1);
        assertThat(BoundedClose.run("test", Duration.ofMillis(1), () -> {
                    answer.countDown();
                    while (true) {
                        try {
                            closed.await();
                            return;
                        } catch (InterruptedException e) {
                            Thread.currentThread().interrupt();
                        }
                    }
                }))
                .isFalse();
        answer.await();
        closed.countDown();
    }

    @Test
    void failureOfClose_isThrown() {
        assertThatThrownBy(() -> BoundedClose.run("test", LONG, () -> {
                    throw new IllegalStateException("broken");
                }))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("broken");
    }
}
