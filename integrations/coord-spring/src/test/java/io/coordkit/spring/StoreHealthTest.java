package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.spring.internal.StoreHealth;
import io.coordkit.testkit.Patiently;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StoreHealthTest {
    private final AtomicLong time = new AtomicLong();

    private void pass(Duration duration) {
        time.addAndGet(duration.toNanos());
    }

    @Test
    void rareChecks_reportDownOnlyAfterAThirdOfTheTtlWithoutAnAnswer() {
        LockClient locks = Locks.open("memory:health");
        StoreHealth health = new StoreHealth(locks, Duration.ofSeconds(30), time::get);
        Patiently.await(
                "the store answers", Duration.ofMinutes(1), () -> health.check().isUp());
        pass(Duration.ofHours(1));
        locks.close(); // from now on, no request gets an answer
        assertThat(health.check().isUp())
                .as("at the first request without an answer")
                .isTrue();
        pass(Duration.ofSeconds(9));
        assertThat(health.check().isUp()).as("after 9 s").isTrue();
        pass(Duration.ofSeconds(1));
        assertThat(health.check()).as("after 10 s").satisfies(result -> {
            assertThat(result.isUp()).isFalse();
            assertThat(result.lastAnswer()).isEqualTo("3610 s ago");
        });
    }
}
