package io.coordkit.servers;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alibaba.druid.pool.DruidDataSource;
import com.alibaba.druid.wall.WallFilter;
import io.coordkit.ConfigurationException;
import io.coordkit.lock.sql.SqlLocks;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.txn.outbox.SqlOutbox;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Druid's filter "wall" rejects statements that look like SQL injection to it. */
@Tag("platform")
@Tag("one-boot")
class DruidTest {
    private static List<SqlServer> servers() {
        return List.of(Servers.shared().mariaDb(), Servers.shared().postgreSql());
    }

    private static DruidDataSource pool(SqlServer server, boolean throwsException) {
        WallFilter wall = new WallFilter();
        wall.setThrowException(throwsException);
        DruidDataSource pool = new DruidDataSource();
        pool.setUrl(server.createDatabase(Sql.newName()));
        pool.setProxyFilters(List.of(wall));
        return pool;
    }

    @Test
    void refusedStart_namesTheFilter_inOneLine() {
        for (SqlServer server : servers()) {
            try (DruidDataSource pool = pool(server, true)) {
                List<Runnable> starts = List.of(
                        () -> SqlLocks.using(pool).close(),
                        () -> SqlOutbox.builder(pool).open().close());
                starts.forEach(start -> assertThatThrownBy(start::run)
                        .isInstanceOf(ConfigurationException.class)
                        .hasMessageContainingAll("filter 'wall' of the Druid pool", "throwException to false")
                        .hasMessageNotContaining("\n"));
            }
        }
    }

    @Test
    void remedyOfTheMessage_works() throws Exception {
        for (SqlServer server : servers()) {
            for (Part part : List.of(Part.LOCKS, Part.RANGES, Part.TCC)) {
                try (DruidDataSource pool = pool(server, false)) {
                    part.check(pool, 2);
                }
            }
        }
    }
}
