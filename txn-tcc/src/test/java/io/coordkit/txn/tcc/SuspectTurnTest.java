package io.coordkit.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.time.ManualScheduler;
import io.coordkit.txn.ParticipantBusyException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SuspectTurnTest {
    @Test
    void aCallThatHangs_losesItsTurn() {
        ManualScheduler clock = new ManualScheduler();
        SuspectTurn turn = new SuspectTurn(clock);

        String answer = turn.run("hanging", () -> {
            assertThatThrownBy(() -> turn.run("healthy", () -> "early")).isInstanceOf(ParticipantBusyException.class);
            clock.advance(Duration.ofSeconds(10));
            return turn.run("healthy", () -> "done");
        });

        assertThat(answer).isEqualTo("done");
    }
}
