package io.coordkit.txn.twophase;

import io.coordkit.testkit.server.PostgreSqlServer;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.Arguments;

/** On PostgreSQL, with one participant; more run on MariaDB. */
@Tag("conformance")
class PostgreSqlParticipantCrashTest extends ParticipantCrashCases {
    @BeforeAll
    static void start() throws SQLException {
        startOn(PostgreSqlServer.start(), PostgreSqlServer.start());
    }

    @Override
    boolean hasXaEnd() {
        return false;
    }

    static Stream<Arguments> plays() {
        return plays(1, 1);
    }

    static Stream<Scenario> scenariosOnKilledServers() {
        return Stream.of(Scenario.COMMITTED, Scenario.REFUSED);
    }
}
