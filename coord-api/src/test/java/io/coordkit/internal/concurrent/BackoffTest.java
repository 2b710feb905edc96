package io.coordkit.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private static final Duration FIRST = Duration.ofMillis(100);
    private static final Duration MAX_DELAY = Duration.ofSeconds(1);

    @Test
    void afterFailures_eachWaitIsTwiceTheLast_upToTheLongest() {
        Backoff backoff = Backoff.forFailures(FIRST, MAX_DELAY);
        assertThat(backoff.after(1, () -> 0)).isEqualTo(FIRST);
        assertThat(backoff.after(2, () -> 0)).isEqualTo(FIRST.multipliedBy(2));
        assertThat(backoff.after(5, () -> 0)).isEqualTo(MAX_DELAY);
        assertThat(backoff.after(Integer.MAX_VALUE, () -> 0)).isEqualTo(MAX_DELAY);
    }

    @Test
    void afterFailures_atLeastHalfIsWaited() {
        assertThat(Backoff.forFailures(FIRST, MAX_DELAY).after(5, () -> 1)).isEqualTo(MAX_DELAY.dividedBy(2));
        assertThat(Backoff.forFailures(FIRST, MAX_DELAY).after(5)).isBetween(MAX_DELAY.dividedBy(2), MAX_DELAY);
    }

    @Test
    void amongContenders_anyTimeUpToTheBoundIsWaited() {
        assertThat(Backoff.forContention(FIRST, MAX_DELAY).after(1, () -> 0.9)).isEqualTo(Duration.ofMillis(10));
    }

    @Test
    void betweenTwoTimes_theWaitDoesNotGrow() {
        Backoff backoff = Backoff.between(FIRST, MAX_DELAY);
        assertThat(backoff.after(1, () -> 0)).isEqualTo(MAX_DELAY);
        assertThat(backoff.after(9, () -> 0)).isEqualTo(MAX_DELAY);
        assertThat(backoff.after(1, () -> 1).minus(FIRST).abs()).isLessThan(Duration.ofMillis(1));
        assertThat(backoff.after(9)).isBetween(FIRST, MAX_DELAY);
    }
}
