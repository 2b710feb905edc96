package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.server.SqlEndpoint;
import io.coordkit.testkit.server.UrlDataSource;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.SqlTxnLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class PostgreSqlSwitchoverTest extends SwitchoverCases {
    PostgreSqlSwitchoverTest() {
        super(SqlEndpoint.postgreSql());
    }

    @Test
    @Tag("topology")
    void withTheLogInTheSameDatabase_transactionsContinue() throws Exception {
        TwoPhase coordinator = shop.open(TwoPhaseCoordinator.builder()
                .log(SqlTxnLog.using(new UrlDataSource(shop.url())))
                .scanEvery(ONLY_AT_START)
                .database(XaDatabase.of("shop", shop.source())));
        commit(coordinator, "a");
        endpoint.switchOver();

        assertThatThrownBy(() -> commit(coordinator, "rejected")).isInstanceOf(TxnException.class);
        commit(coordinator, "b");

        awaitOnNewPrimary("a", "b");
    }
}
