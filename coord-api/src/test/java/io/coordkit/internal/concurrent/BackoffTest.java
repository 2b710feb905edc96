package io.coordkit.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private static final Duration FIRST = Duration.ofMillis(100);
    private static final Duration LONGEST = Duration.ofSeconds(1);

    @Test
    void afterFailures_eachWaitIsTwiceTheLast_upToTheLongest() {
        Backoff backoff = Backoff.forFailures(FIRST, LONGEST);
        assertThat(backoff.after(1, () -> 0)).isEqualTo(FIRST);
        assertThat(backoff.after(2, () -> 0)).isEqualTo(FIRST.multipliedBy(2));
        assertThat(backoff.after(5, () -> 0)).isEqualTo(LONGEST);
        assertThat(backoff.after(Integer.MAX_VALUE, () -> 0)).isEqualTo(LONGEST);
    }

    @Test
    void afterFailures_atLeastHalfIsWaited() {
        assertThat(Backoff.forFailures(FIRST, LONGEST).after(5, () -> 1)).isEqualTo(LONGEST.dividedBy(2));
        assertThat(Backoff.forFailures(FIRST, LONGEST).after(5)).isBetween(LONGEST.dividedBy(2), LONGEST);
    }

    @Test
    void amongContenders_anyTimeUpToTheBoundIsWaited() {
        assertThat(Backoff.forContention(FIRST, LONGEST).after(1, () -> 0.9)).isEqualTo(Duration.ofMillis(10));
    }

    @Test
    void betweenTwoTimes_theWaitDoesNotGrow() {
        Backoff backoff = Backoff.between(FIRST, LONGEST);
        assertThat(backoff.after(1, () -> 0)).isEqualTo(LONGEST);
        assertThat(backoff.after(9, () -> 0)).isEqualTo(LONGEST);
        assertThat(backoff.after(1, () -> 1).minus(FIRST).abs()).isLessThan(Duration.ofMillis(1));
        assertThat(backoff.after(9)).isBetween(FIRST, LONGEST);
    }
}
