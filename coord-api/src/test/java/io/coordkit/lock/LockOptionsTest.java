package io.coordkit.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class LockOptionsTest {
    @Test
    void leasedRequests_surviveOtherChanges() {
        Duration ttl = Duration.ofSeconds(5);

        assertThat(LockOptions.DEFAULTS
                        .withLeasedRequests(3)
                        .withTtl(ttl)
                        .withHandOvers(2)
                        .withFair(true))
                .isEqualTo(new LockOptions(ttl, 2, true, 3));
    }

    @Test
    void leasedRequests_outOfRange_areRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> LockOptions.DEFAULTS.withLeasedRequests(0));
        assertThatIllegalArgumentException().isThrownBy(() -> LockOptions.DEFAULTS.withLeasedRequests(257));
    }
}
