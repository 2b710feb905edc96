package io.coordkit.txn.twophase;

import io.coordkit.testkit.server.MySqlServer;
import java.sql.SQLException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** On MySQL, with each log on the first server. So the branch there commits with the decision. */
@Tag("conformance")
class MySqlLastResourceCrashTest extends LastResourceCrashCases {
    @BeforeAll
    static void start() throws SQLException {
        startWithLogsInFirstDatabase(MySqlServer.start(), MySqlServer.start());
    }
}
