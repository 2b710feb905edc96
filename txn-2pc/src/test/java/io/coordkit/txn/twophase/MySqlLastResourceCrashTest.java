package io.coordkit.txn.twophase;

import io.coordkit.testkit.server.MySqlServer;
import java.sql.SQLException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** On MySQL, with each log on the first server. So the branch there commits with the decision. */
@Tag("conformance")
class MySqlLastResourceCrashTest extends LastResourceCrashCases {
    /** The open branch then has the log's row, which keeps recovery from storing an abort. */
    @ParameterizedTest
    @EnumSource(names = {"PROCESS", "CONNECTION", "MESSAGE", "SERVER"})
    void whateverDiesAfterTheInsertOfTheDecision_itIsAllOrNothing(FragileProcess.Victim victim) throws Exception {
        suffers(
                Scenario.COMMITTED,
                2,
                new FragileProcess.Point(FragileProcess.DECIDING_INSERT, true, victim),
                CrashCases::kill);
    }

    @BeforeAll
    static void start() throws SQLException {
        startWithLogsInFirstDatabase(MySqlServer.start(), MySqlServer.start());
    }
}
