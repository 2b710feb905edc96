package io.coordkit.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.concurrent.Threads;
import org.junit.jupiter.api.Test;

class CloseDeadlineTest {
    @Test
    void aStepThatClosesItsOwnPart_canStillCommit() {
        WorkGate gate = WorkGate.forStartedWork("The part");
        WorkGate.Pass step = gate.enter();

        boolean isExpired = step.run(() -> {
            new CloseDeadline(Threads.ofOpener()).close("part", gate::close);
            return step.isExpired();
        });

        assertThat(isExpired).isFalse();
        assertThat(gate.isOpen()).isFalse();
    }
}
