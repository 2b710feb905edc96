package io.coordkit.txn.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Codec;
import io.coordkit.txn.saga.StepNotes.Note;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Released processes write and read these values, so they never change. */
class ReleasedEncodingsTest {
    @Test
    void notes_followTheKindAndRoleOfTheirStep() {
        String stored = "reserve:LS: charge:OPs1a2c3r4u5w6d7b8t9: ship:RT:post";
        StepNotes notes = StepNotes.parse(stored);

        assertThat(Stream.of(
                                Note.SETTLED,
                                Note.ACTION_KEY,
                                Note.COMPENSATION_KEY,
                                Note.REPORTED,
                                Note.UNGUARDED,
                                Note.WAS_STOPPED,
                                Note.DEATHS,
                                Note.BUSY,
                                Note.TIMEOUTS)
                        .map(note -> notes.get(1, note)))
                .containsExactly(1, 2, 3, 4, 5, 6, 7, 8, 9);
        assertThat(StepList.parse(stored).text(notes)).isEqualTo(stored);
    }

    @Test
    void stepsThatWait_haveLettersOfTheirOwn() {
        Duration hour = Duration.ofHours(1);
        StepList steps = StepList.of(Saga.named("waits", 1, Codec.text())
                .step(SagaStep.sleep("nap", hour))
                .step(SagaStep.signal(SagaSignal.named("paid", Codec.text()), hour, (step, input, value) -> {}))
                .pivot(SagaStep.signal(SagaSignal.named("signed", Codec.text()), hour))
                .then(SagaStep.sleepUntil("later", (step, input) -> Instant.EPOCH)));
        String stored = "nap:TS: paid:SS: signed:BP: later:TT:";

        assertThat(steps.text(StepNotes.NONE)).isEqualTo(stored);
        assertThat(StepList.parse(stored)).isEqualTo(steps);
    }

    @Test
    void notesThatChangeCalls_invertThePlan() {
        assertThat(List.of("s", "a", "c", "r", "u", "w", "d", "b", "t"))
                .filteredOn(
                        letter -> StepNotes.parse("charge:OS" + letter + "1:").changeCalls())
                .containsExactly("a", "c", "r", "u");
        assertThat(RegisteredDefinition.invertedKey("fedcba9876543210")).isEqualTo("0123456789abcdef");
    }

    @Test
    void plannedClose_isAPrefixOfTheOwner() {
        assertThat(ProcessTable.hasDied("a", Set.of("closed:a"))).isFalse();
        assertThat(ProcessTable.hasDied("a", Set.of("closed:b"))).isTrue();
    }

    @Test
    void countsAndEnds_areStepsOfTheGuard() {
        assertThat(SagaCrashCounts.counter("ship", "act")).isEqualTo("act e5d5b971139eefeb36d6edb9938fa246");
        assertThat(SagaGuardTable.endStep("post")).isEqualTo("end 72231043bc1807e6f740b235eb7511ec");
    }

    @Test
    void deathsOfAParticipant_areWordsInItsRefusal() {
        assertThat(SagaCrashCounts.reportsDeaths("The call probably kills the participant's process"))
                .isTrue();
        assertThat(SagaCrashCounts.reportsDeaths("The call probably kills")).isFalse();
    }
}
