package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.TestSize;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A gid that runs again on another path ends with exactly the effects of its committed run, wherever something dies.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("slow")
class RepeatedRunsTest {
    private static final int AT_ONCE = 8;
    private static final int MAX_SEEDS = 100;

    /** The other points belong to the log's own storage and to operators. No path of a run changes them. */
    private static final List<CrashPoint> POINTS = CrashPoint.all().stream()
            .filter(point -> point.what().matches("call .*|InquiryEndpoint.*|TxnLog.(decide|finish)"))
            .toList();

    @Test
    void T84_theEffectsEqualTheCommittedBranches() throws Exception {
        List<Callable<Boolean>> plays = plays(TestSize.seed(RepeatedRunsTest.class), TestSize.of(1, 5));

        assertThat(Crowd.share(TestSize.everyNth(3, 0, plays), AT_ONCE, Duration.ofMinutes(12)))
                .as("whether each point was reached")
                .containsOnly(true);
    }

    /** Each task plays seeds until its point was reached that often. */
    private static List<Callable<Boolean>> plays(long firstSeed, int times) {
        return IntStream.range(0, POINTS.size())
                .<Callable<Boolean>>mapToObj(point -> () -> {
                    int reached = 0;
                    for (int i = 0; i < MAX_SEEDS && reached < times; i++) {
                        reached +=
                                RepeatedRuns.play(firstSeed + (long) point * MAX_SEEDS + i, POINTS.get(point)) ? 1 : 0;
                    }
                    return reached == times;
                })
                .toList();
    }
}
