package io.coordkit.id.snowflake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.TestSize;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs many simulations of several generators on one store with faulty clocks. A seed decides each of them. The message
 * of a failure names the seed: {@code -Dcoordkit.ids.chaos.seed=N} runs it alone. {@code -Dcoordkit.ids.chaos.seeds=N}
 * sets the number of simulations.
 */
class ClockChaosTest {
    private static final long SEEDS = Long.getLong("coordkit.ids.chaos.seeds", TestSize.of(10_000, 100_000));

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void whateverClocksDo_noIdRepeats_andEachGeneratorsIdsAscend() {
        Long only = Long.getLong("coordkit.ids.chaos.seed");
        LongStream seeds = only == null ? LongStream.range(0, SEEDS) : LongStream.of(only);
        long began = System.nanoTime();
        ChaosTally tally = seeds.parallel()
                .mapToObj(seed -> {
                    try {
                        return new ChaosRun(seed).run();
                    } catch (RuntimeException | AssertionError e) {
                        throw new AssertionError("seed " + seed + ": -Dcoordkit.ids.chaos.seed=" + seed, e);
                    }
                })
                .reduce(ChaosTally.NONE, ChaosTally::plus);
        System.out.printf("Clock chaos: %s in %d ms%n", tally, (System.nanoTime() - began) / 1_000_000);

        // A simulation in which nothing happens would prove nothing.
        assertThat(tally.ids()).isPositive();
        if (only == null) {
            assertThat(tally.handOvers()).isGreaterThan(SEEDS / 100);
            assertThat(tally.lost()).isPositive();
            assertThat(tally.refused()).isPositive();
        }
    }

    @Test
    void simulationFindsIdsThatRepeat_whereWindowsOverlap() {
        assertThatThrownBy(() -> {
                    for (long seed = 0; seed < 1_000; seed++) {
                        new ChaosRun(seed, true).run();
                    }
                })
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("issued twice");
    }
}
