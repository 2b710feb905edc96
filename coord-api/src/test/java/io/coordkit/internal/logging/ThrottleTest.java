package io.coordkit.internal.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ThrottleTest {
    private final AtomicLong nanos = new AtomicLong();

    private void advance(int seconds) {
        nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
    }

    @Test
    void bothIntervals_countFromTheLastPass() {
        Throttle throttle = new Throttle(Duration.ofSeconds(2), nanos::get);
        assertThat(throttle.tryPass()).isTrue();
        advance(9);
        assertThat(throttle.tryPassAfter(Duration.ofSeconds(10))).isFalse();
        advance(1);
        assertThat(throttle.tryPassAfter(Duration.ofSeconds(10))).isTrue();
        advance(1);
        assertThat(throttle.tryPass()).isFalse();
        advance(1);
        assertThat(throttle.tryPass()).isTrue();
    }

    @Test
    void eachKey_passesOnceAMinute() {
        Throttle.PerKey throttle = new Throttle.PerKey(nanos::get);
        assertThat(throttle.tryPass("a")).isTrue();
        assertThat(throttle.tryPass("b")).isTrue();
        advance(59);
        assertThat(throttle.tryPass("a")).isFalse();
        advance(1);
        assertThat(throttle.tryPass("a")).isTrue();
    }

    @Test
    void tooManyKeys_areForgotten() {
        Throttle.PerKey throttle = new Throttle.PerKey(nanos::get);
        for (int key = 0; key <= 1_000; key++) {
            assertThat(throttle.tryPass("key " + key)).isTrue();
        }
        assertThat(throttle.tryPass("key 0")).isTrue();
    }
}
