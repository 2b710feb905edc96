package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.SqlEndpoint;
import io.coordkit.txn.TwoPhase;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.JdbiException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class MariaDbSwitchoverTest extends BinlogSwitchoverCases {
    MariaDbSwitchoverTest() {
        super(SqlEndpoint.mariaDb());
    }

    @Test
    @Tag("topology")
    void anAccountThatMayWriteToAReadOnlyServer_endsItsCommitsThere() throws Exception {
        TwoPhase coordinator = asAdministrator();
        endpoint.promote();

        commitAfter(
                coordinator,
                "a",
                () -> Jdbi.create(endpoint.first().jdbcUrl(shop.name())).useHandle(db -> {
                    String xid = db.select("XA RECOVER FORMAT = 'SQL'")
                            .map((row, context) -> row.getString("data"))
                            .one();
                    db.select(
                                    "SELECT id FROM information_schema.processlist WHERE db = SCHEMA() AND id <> CONNECTION_ID()")
                            .mapTo(Long.class)
                            .list()
                            .forEach(id -> db.execute("KILL " + id));
                    Patiently.await("the branch is free", TestShop.MAX_WAIT, () -> commits(db, xid));
                }));

        Patiently.await(
                "the commit has ended",
                TestShop.MAX_WAIT,
                () -> coordinator.unfinished(9).isEmpty());
        assertThat(shop.items()).containsExactly("a");
    }

    private static boolean commits(Handle db, String xid) {
        try {
            db.execute("XA COMMIT " + xid);
            return true;
        } catch (JdbiException stillHeld) {
            return false;
        }
    }
}
