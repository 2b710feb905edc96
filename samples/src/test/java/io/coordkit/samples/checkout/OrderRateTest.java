package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("extended")
class OrderRateTest {
    private final AtomicLong nanos = new AtomicLong(5);
    private final OrderRate rate = new OrderRate(nanos::get);

    @Test
    void firstThousandOrdersDoNotCount() {
        for (int done = 1; done <= 3_000; done++) {
            nanos.addAndGet(done <= 1_000 ? 100_000_000 : 2_000_000);
            rate.completed(done);
        }
        assertThat(rate.text(3_000)).isEqualTo(" (500 per second after the first 1,000)");
    }

    @Test
    void fewOrdersHaveNoRate() {
        assertThat(rate.text(1_999)).isEmpty();
    }
}
