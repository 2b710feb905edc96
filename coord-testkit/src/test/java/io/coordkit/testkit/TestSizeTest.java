package io.coordkit.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TestSizeTest {
    private static final List<Integer> CASES = IntStream.range(0, 10).boxed().toList();

    @Test
    void everyNth_isThatPart_unlessTheSizeIsFull() {
        List<Integer> expected = TestSize.isFull() ? CASES : List.of(1, 4, 7);

        assertThat(TestSize.everyNth(3, 1, CASES)).isEqualTo(expected);
        assertThat(TestSize.everyNth(3, 4, CASES)).isEqualTo(expected);
        assertThat(TestSize.everyNth(1, 5, CASES)).isEqualTo(CASES);
    }

    @Test
    void everyNth_withEachFirstCase_isEverything() {
        Set<Integer> all = new HashSet<>();
        for (int first = 0; first < 4; first++) {
            all.addAll(TestSize.everyNth(4, first, CASES));
        }
        assertThat(all).containsExactlyInAnyOrderElementsOf(CASES);
    }

    @Test
    void theSeed_isNewOnlyAtFullSize_andWithoutAChosenOne() {
        boolean isRandom = TestSize.isFull() && Long.getLong("coordkit.seed") == null;

        assertThat(TestSize.seed(getClass()) != TestSize.seed(getClass())).isEqualTo(isRandom);
    }
}
