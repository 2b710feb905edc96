package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.twophase.FragileProcess.Point;
import io.coordkit.txn.twophase.FragileProcess.Victim;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;

/** The crashes of transactions whose branch in the first database commits with the decision. */
abstract class LastResourceCrashCases extends TwoPhaseCrashCases {
    static Stream<Arguments> plays() {
        return oneOfEach(plays(1, 2));
    }

    static IntStream branchesOnKilledServers() {
        return IntStream.of(2);
    }

    @ParameterizedTest
    @CsvSource({"COMMITTED, 1", "COMMITTED, 3", "COMMITTED_WITH_PARTICIPANT, 2"})
    void whateverDiesAtTheDecidingCommit_itIsAllOrNothing(Scenario scenario, int branches) throws Exception {
        assertThat(passed(scenario, branches))
                .contains(FragileProcess.DECIDING_COMMIT + " answered")
                .doesNotContain("TxnLog.decide called");
        for (Victim victim : new Victim[] {Victim.PROCESS, Victim.CONNECTION, Victim.MESSAGE, Victim.SERVER}) {
            for (boolean after : new boolean[] {false, true}) {
                if (victim != Victim.SERVER || branches == MAX_BRANCHES) {
                    suffers(
                            scenario,
                            branches,
                            new Point(FragileProcess.DECIDING_COMMIT, after, victim),
                            CrashCases::kill);
                }
            }
        }
    }
}
