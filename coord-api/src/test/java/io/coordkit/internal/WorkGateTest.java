package io.coordkit.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.internal.concurrent.Threads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WorkGateTest {
    private final WorkGate started = WorkGate.forStartedWork("The part");
    private final WorkGate callers = WorkGate.forCallers("The other part");

    @Test
    void closingGates_admitOnlyTheCallsOfRunningWork() {
        WorkGate.Pass running = started.enter();
        started.takeNoNewWork();
        callers.takeNoNewWork();

        assertThat(callers.tryEnter()).isEmpty();
        assertThat(running.run(() -> List.of(
                        started.tryEnter().isPresent(), callers.tryEnter().isPresent())))
                .containsExactly(false, true);
    }

    @Test
    void expiry_alsoReachesWhatTheWorkHasAskedOfAnotherPart() {
        started.enter().run(() -> {
            WorkGate.Pass inner = callers.enter();
            CompletableFuture.runAsync(
                            () -> WorkGate.close(List.of(started), Duration.ZERO),
                            task -> Threads.ofOpener().start("close", task))
                    .join();
            return inner.run(
                    () -> assertThatThrownBy(WorkGate::requireNotExpired).hasMessageStartingWith("The part is closed"));
        });
    }

    @Test
    void workThatClosesItsOwnPart_doesNotWaitForItself() {
        started.enter().run(() -> {
            started.close();
            return true;
        });

        assertThat(started.hasExpiredWork()).isFalse();
    }
}
