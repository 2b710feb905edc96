package io.coordkit.lock.sql;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.LockCrowdContract;
import io.coordkit.testkit.server.Servers;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("extended")
class PostgreSqlCrowdContractTest extends LockCrowdContract {
    @RegisterExtension
    static final BaseLine BASE_LINE = TestDatabase.baseLine(Servers.shared()::postgreSql);

    private static final int SHARED_BY_ALL = 4;
    private static final WatchedDataSource WATCHED = new WatchedDataSource();
    private static final List<SqlDatabase> DATABASES = new ArrayList<>();

    private static int opened;

    @BeforeAll
    static void open() throws SQLException {
        String url = TestDatabase.on(Servers.shared().postgreSql()).url();
        for (int i = 0; i < SHARED_BY_ALL; i++) {
            HikariConfig config = new HikariConfig();
            config.setJdbcUrl(url);
            config.setMaximumPoolSize(SqlDatabase.MAX_CONNECTIONS);
            HikariDataSource pool = new HikariDataSource(config);
            connectAll(pool);
            DATABASES.add(SqlDatabase.open(WATCHED.over(pool), Optional.empty(), pool::close));
        }
    }

    /** Opens all connections of the pool, so that the base line includes them. */
    private static void connectAll(HikariDataSource pool) throws SQLException {
        List<Connection> all = new ArrayList<>();
        for (int i = 0; i < pool.getMaximumPoolSize(); i++) {
            all.add(pool.getConnection());
        }
        for (Connection each : all) {
            each.close();
        }
    }

    @AfterAll
    static void close() {
        DATABASES.forEach(SqlDatabase::close);
    }

    @Override
    protected LockBackend openBackend() {
        return new SqlLockBackend(DATABASES.get(opened++ % SHARED_BY_ALL), () -> {});
    }

    @Override
    protected long commandsServed() {
        return WATCHED.statements();
    }
}
