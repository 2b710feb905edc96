package io.coordkit.txn.twophase;

import io.coordkit.testkit.server.Servers;
import java.util.UUID;
import javax.sql.XADataSource;
import org.junit.jupiter.api.Tag;

/** On PostgreSQL, each test with databases of its own. */
@Tag("conformance")
class PostgreSqlTwoPhaseTest extends TwoPhaseContract {
    @Override
    XADataSource database() {
        return XaSources.of(Servers.shared()
                .postgreSql()
                .createDatabase("two_phase_" + UUID.randomUUID().toString().replace('-', '_')));
    }

    @Override
    boolean refusesWrites() {
        return true;
    }

    @Override
    String readersLock() {
        return "";
    }

    /** PostgreSQL 13 notices a closed connection only after the statement, so there it must end by itself. */
    @Override
    String sleep(XADataSource database) {
        return "SELECT pg_sleep(CASE WHEN current_setting('server_version_num')::int < 140000 THEN 4 ELSE 600 END)";
    }
}
