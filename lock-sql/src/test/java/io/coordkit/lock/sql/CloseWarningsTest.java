package io.coordkit.lock.sql;

import static io.coordkit.lock.sql.Requests.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.LockClient;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.PostgreSqlServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client that cannot release its locks while it closes does not flood the log. */
@CoordkitServers
@Tag("extended")
class CloseWarningsTest {
    @Test
    void failedReleases_areCounted_andTheirCauseIsLoggedOnce(PostgreSqlServer server) throws Exception {
        TestDatabase database = new TestDatabase(server.createDatabase("close_warnings"));
        try (CapturedLog log = new CapturedLog()) {
            try (LockClient client = SqlLocks.connect(database.url())) {
                for (int i = 0; i < 20; i++) {
                    var _ = client.mutex("unreleased:" + i).acquire(MAX_WAIT);
                }
                database.execute("ALTER TABLE coordkit_lock ADD CONSTRAINT no_release CHECK (holder <> '') NOT VALID");
            }

            assertThat(log.text()).contains("20 locks stay taken");
            assertThat(log.text().lines())
                    .filteredOn(line -> line.contains("Lock 'unreleased:") && line.contains("'abandon'"))
                    .singleElement()
                    .asString()
                    .contains("no_release");
        }
    }
}
