package io.coordkit.internal;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class RowLockWaitTest {
    @Test
    void lostConnection_isReportedWithItsFirstFailure() {
        RowLockWait wait = new RowLockWait(Duration.ofSeconds(1));
        AtomicBoolean lost = new AtomicBoolean();
        assertThatThrownBy(() -> wait.onMySql(
                        sql -> {
                            if (lost.get()) {
                                throw new IllegalStateException("the connection is closed");
                            }
                        },
                        () -> {
                            lost.set(true);
                            throw new IllegalStateException("the connection was cut");
                        }))
                .hasMessage("the connection was cut");
    }
}
