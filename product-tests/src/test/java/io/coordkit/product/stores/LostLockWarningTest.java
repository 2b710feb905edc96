package io.coordkit.product.stores;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.product.fixtures.LoggedLines;
import io.coordkit.testkit.Patiently;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LostLockWarningTest {

    @Test
    void theWarning_saysInPlainUnitsHowLongTheLockWasHeld() throws InterruptedException {
        try (LoggedLines log = new LoggedLines();
                LockClient locks = Locks.open("memory:lost-lock");
                Hold hold =
                        locks.mutex("overdue").withLease(Duration.ofSeconds(1)).acquire(Duration.ofMinutes(1))) {
            String lost = "Lock 'overdue' with token " + hold.token() + " was lost";
            Patiently.await(
                    "the warning", Duration.ofMinutes(1), () -> !log.with(lost).isEmpty());

            assertThat(log.with(lost).get(0)).containsPattern("after [0-9.]+ m?s: its lease is over");
        }
    }
}
