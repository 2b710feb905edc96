package io.coordkit.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class CrowdTest {
    @Test
    void afterAFailure_theRemainingTasksDoNotStart() {
        int tasks = 1_000;
        AtomicInteger started = new AtomicInteger();
        Callable<Boolean> tenthFails = () -> {
            if (started.incrementAndGet() == 10) {
                throw new IllegalStateException("the cause");
            }
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos()); // does not throw after an interrupt
            return true;
        };

        assertThatThrownBy(() -> Crowd.share(Collections.nCopies(tasks, tenthFails), 2, Duration.ofMinutes(1)))
                .hasRootCauseMessage("the cause");
        assertThat(started).hasValueLessThan(tasks);
    }
}
