package io.coordkit.txn.saga;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.config.Settings;
import io.coordkit.internal.assembly.PartProvider;
import io.coordkit.observe.CoordObserver;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.saga.SagaContract;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;

/** The contract, on the engine of this module. */
abstract class SqlSagaRules extends SagaContract {
    @AutoClose
    private final HikariDataSource pool = new HikariDataSource();

    /** Returns the URL of the database that the tests of this class share. */
    abstract String url();

    @Override
    protected DataSource database() {
        if (pool.getJdbcUrl() == null) {
            pool.setJdbcUrl(url());
            pool.setMaximumPoolSize(20);
            pool.setMinimumIdle(0);
        }
        return pool;
    }

    @Override
    protected Sagas open(Settings settings) {
        return PartProvider.open(new SettingsSagaProvider(), settings, CoordObserver.NONE);
    }
}
