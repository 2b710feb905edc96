package io.coordkit.id.segment;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.sql.SqlRangeAllocator;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.Servers;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;

@CoordkitServers
class DailyIdsAfterFailoverTest {
    @Test
    void skip_takesAtMostATenthOfWhatTheDayHasLeft() throws SQLException {
        MysqlDataSource database = new MysqlDataSource();
        database.setUrl(Servers.shared().mariaDb().createDatabase("daily_failover"));
        InstantSource noon = InstantSource.fixed(Instant.parse("2026-11-25T12:00:00Z"));
        try (RangeAllocator ranges = SqlRangeAllocator.using(database);
                Segments segments =
                        Segments.over(ranges, SegmentOptions.DEFAULTS, CoordObserver.NONE, noon, System::nanoTime);
                Connection connection = database.getConnection();
                Statement sql = connection.createStatement()) {
            ranges.allocate("order:20261125", 950_000);
            sql.execute("UPDATE id_generator SET coordkit_server = 'other'");

            assertThat(segments.daily("order", ZoneOffset.UTC, 6).next()).isEqualTo(20261125_955_001L);
        }
    }
}
