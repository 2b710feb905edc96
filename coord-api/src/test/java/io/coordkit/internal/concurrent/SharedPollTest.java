package io.coordkit.internal.concurrent;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.BackendUnreachableException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SharedPollTest {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger reads = new AtomicInteger();
    private final SharedPoll poll = new SharedPoll(nanos::get);

    /** Takes 10 ms, and finds work only for {@code busy}. */
    private Predicate<String> read() {
        reads.incrementAndGet();
        pass(10);
        return worker -> !worker.equals("busy");
    }

    private void pass(long millis) {
        nanos.addAndGet(ofMillis(millis).toNanos());
    }

    @Test
    void oneRead_servesAllWorkers_forOneIntervalFromItsBeginning() {
        assertThat(poll.idleTime("mail", INTERVAL, this::read)).isEqualTo(ofMillis(990));
        pass(690);
        assertThat(poll.idleTime("audit", INTERVAL, this::read)).isEqualTo(ofMillis(300));
        assertThat(poll.idleTime("busy", INTERVAL, this::read)).isZero();
        assertThat(reads).hasValue(1);

        pass(300);
        assertThat(poll.idleTime("audit", INTERVAL, this::read)).isEqualTo(ofMillis(990));
        assertThat(reads).hasValue(2);
    }

    @Test
    void workerWithAShorterInterval_usesNoOlderRead() {
        poll.idleTime("mail", INTERVAL, this::read);
        pass(90);

        assertThat(poll.idleTime("audit", ofMillis(100), this::read)).isEqualTo(ofMillis(90));
        assertThat(reads).hasValue(2);
    }

    @Test
    void failedRead_letsAllWorkersLookThemselves() {
        assertThat(poll.idleTime("mail", INTERVAL, () -> {
                    throw new BackendUnreachableException("The database is down", null);
                }))
                .isZero();
        assertThat(poll.idleTime("audit", INTERVAL, this::read)).isZero();
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void hangingRead_stopsOnlyItsOwnWorker() {
        Duration day = Duration.ofDays(1);
        poll.idleTime("mail", day, () -> {
            assertThat(CompletableFuture.supplyAsync(() -> poll.idleTime("audit", day, this::read))
                            .join())
                    .isZero();
            return read();
        });
    }
}
