package io.coordkit.testkit.internal;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.BackendUnreachableException;
import io.coordkit.testkit.TooLate;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ReportStallsTest {
    private final Throwable ours = new ExecutionException(new BackendUnreachableException("no answer", null));
    private final Throwable late = new TooLate("a renewal", null);

    @Test
    void onlyGapsOfASecondOrMore_areStalls() {
        AtomicLong clock = new AtomicLong();
        try (StallMeter meter = new StallMeter(clock::get)) {
            for (int i = 0; i < 3; i++) {
                clock.addAndGet(ofMillis(999).toNanos());
                assertThat(meter.total()).isZero();
            }
            clock.addAndGet(ofSeconds(1).toNanos());
            assertThat(meter.total()).isEqualTo(ofSeconds(1));
            clock.addAndGet(ofSeconds(2).toNanos());
            assertThat(meter.total()).isEqualTo(ofSeconds(3));
        }
    }

    @Test
    void withoutAStall_nothingIsExplained() {
        assertThat(ReportStalls.explains(ZERO, ofSeconds(5), ours)).isFalse();
        assertThat(ReportStalls.explains(ZERO, ZERO, late)).isFalse();
    }

    @Test
    void aStall_explainsTimeoutsAndOurExceptions_butNoWrongResult() {
        assertThat(ReportStalls.explains(ofSeconds(2), ofSeconds(5), ours)).isTrue();
        assertThat(ReportStalls.explains(ofSeconds(2), ofSeconds(5), late)).isTrue();
        assertThat(ReportStalls.explains(ofSeconds(2), ofSeconds(5), new AssertionError("two holders")))
                .isFalse();
    }

    @Test
    void aShortStall_doesNotExplainALongWait() {
        assertThat(ReportStalls.explains(ofSeconds(2), ofSeconds(60), late)).isFalse();
    }
}
