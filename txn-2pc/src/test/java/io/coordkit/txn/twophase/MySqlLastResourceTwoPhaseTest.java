package io.coordkit.txn.twophase;

import com.mysql.cj.jdbc.MysqlXADataSource;
import javax.sql.DataSource;
import javax.sql.XADataSource;

/** On MySQL, with the log in the database of the orders. So their branch commits with the decision. */
class MySqlLastResourceTwoPhaseTest extends MySqlTwoPhaseTest {
    @Override
    XADataSource database() {
        return XaSources.of(((MysqlXADataSource) super.database()).getUrl() + MySqlLastResourceFixture.MULTI_QUERIES);
    }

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
        return super.builder(name).lease(MAX_WAIT).lastResourceOnMySql(true);
    }
}
