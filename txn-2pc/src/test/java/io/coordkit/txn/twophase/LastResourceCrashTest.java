package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.txn.twophase.FragileProcess.Point;
import io.coordkit.txn.twophase.FragileProcess.Victim;
import java.sql.SQLException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;

/** On PostgreSQL, with each log in the first database. So the branch there commits with the decision. */
@Tag("variant")
class LastResourceCrashTest extends TwoPhaseCrashCases {
    @BeforeAll
    static void start() throws SQLException {
        startWithLogsInFirstDatabase(PostgreSqlServer.start(), PostgreSqlServer.start());
    }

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
