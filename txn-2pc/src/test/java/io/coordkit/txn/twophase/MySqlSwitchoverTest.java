package io.coordkit.txn.twophase;

import static io.coordkit.txn.twophase.TestShop.insert;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.SqlEndpoint;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("conformance")
class MySqlSwitchoverTest extends BinlogSwitchoverCases {
    MySqlSwitchoverTest() {
        super(SqlEndpoint.mySql());
    }

    @Test
    void ifTheOldPrimaryKeepsItsConnections_noLastResourceCommitIsHalfLost() throws Exception {
        try (PausedTransfers transfers = new PausedTransfers(shop, true)) {
            transfers.assertWholeAfter(endpoint::switchOver);
        }
    }

    @Test
    void superReadOnly_alsoStopsTheVoteOfAnAdministrator() throws Exception {
        TwoPhase coordinator = asAdministrator();
        onOldPrimary("SET GLOBAL read_only = 1");
        commit(coordinator, "a");

        assertThat(runUntilReadOnly(coordinator, "b", insert("b"), "super_read_only"))
                .isInstanceOf(Outcome.Aborted.class);

        assertThat(shop.items()).containsExactly("a");
        assertThat(query(endpoint.first(), "XA RECOVER")).isEmpty();
    }
}
