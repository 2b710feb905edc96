package io.coordkit.internal.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StackTracesTest {
    private final AtomicLong nanos = new AtomicLong();
    private final StackTraces traces = new StackTraces(nanos::get);

    private static Exception defect(String message) {
        return new IllegalStateException(message);
    }

    @Test
    void theSameFailure_isShownOnceAMinute_whateverItsMessageAndWrapper() {
        assertThat(traces.ifDue(defect("order 1"))).hasMessage("order 1");
        assertThat(traces.ifDue(new CompletionException(defect("order 2")))).isNull();
        nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        assertThat(traces.ifDue(defect("order 3"))).hasMessage("order 3");
    }

    @Test
    void anotherPlaceOrSource_isShownAtOnce() {
        assertThat(traces.ifDue("stock", defect("down"))).isNotNull();
        assertThat(traces.ifDue("bonus", defect("down"))).isNotNull();
        assertThat(traces.ifDue("stock", new IllegalStateException("down"))).isNotNull();
    }

    @Test
    void aShownFailure_hasNoPassword() {
        assertThat(traces.ifDue(defect("jdbc:h2:mem:shop;password=hunter2"))).hasMessageNotContaining("hunter2");
    }
}
