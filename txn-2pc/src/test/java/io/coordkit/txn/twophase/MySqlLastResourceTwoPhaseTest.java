package io.coordkit.txn.twophase;

import javax.sql.DataSource;

/** On MySQL, with the log in the database of the orders. So their branch commits with the decision. */
class MySqlLastResourceTwoPhaseTest extends MySqlTwoPhaseTest {
    @Override
    DataSource databaseOfLog() {
        return (DataSource) orders.source();
    }

    @Override
    boolean preparesOrders() {
        return false;
    }

    @Override
    TwoPhaseCoordinator.Builder builder(String name) {
        return super.builder(name).lease(MAX_WAIT);
    }
}
