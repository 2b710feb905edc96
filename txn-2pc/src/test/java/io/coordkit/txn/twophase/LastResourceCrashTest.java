package io.coordkit.txn.twophase;

import io.coordkit.testkit.server.PostgreSqlServer;
import java.sql.SQLException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** On PostgreSQL, with each log in the first database. So the branch there commits with the decision. */
@Tag("variant")
class LastResourceCrashTest extends LastResourceCrashCases {
    @BeforeAll
    static void start() throws SQLException {
        startWithLogsInFirstDatabase(PostgreSqlServer.start(), PostgreSqlServer.start());
    }
}
