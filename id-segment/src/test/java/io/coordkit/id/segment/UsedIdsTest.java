package io.coordkit.id.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.internal.IdView;
import io.coordkit.id.internal.UsedIds;
import io.coordkit.id.sql.SqlRangeGroup;
import io.coordkit.id.sql.SqlRangeOptions;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A running generator learns that lower IDs are in use. */
class UsedIdsTest {
    @ParameterizedTest
    @CsvSource({"strict, table, id-generator", "striped, table, auto-increment", "striped, databases, 4"})
    void prefetchedIdsAreDropped_andTheCounterJumps(String mode, String key, String value) {
        Map<String, String> settings = new HashMap<>();
        settings.put("coordkit.ids.order.type", "segment");
        settings.put(
                "coordkit.ids.order.store", "jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0;DB_CLOSE_DELAY=-1");
        settings.put("coordkit.ids.order.mode", mode);
        settings.put("coordkit.ids.order." + key, value);
        try (Coordkit kit = Coordkit.open(CoordkitConfig.fromMap(settings))) {
            IdGenerator ids = kit.ids("order");
            assertThat(ids.next()).isOne();

            UsedIds.skip(ids, () -> 8_000_000_000L);

            assertThat(ids.next()).isEqualTo(8_000_000_001L);
        }
    }

    @Test
    void allTablesOfANewSequenceCount_andAnInstanceThatStartsLaterTrustsTheCounter() {
        DataSource database = h2();
        try (Coordkit first = Coordkit.on(database).open();
                Coordkit second = Coordkit.on(database).open()) {
            IdGenerator ids = first.ids("order");
            UsedIds.skipIfNew(ids, () -> 70);
            assertThat(ids.next()).isEqualTo(71);

            UsedIds.skipIfNew(ids, () -> 9_500);
            IdView view = ((IdView.Source) ids).view();
            Patiently.await(
                    "the counter is raised",
                    Duration.ofMinutes(1),
                    () -> view.counters().get(0).next() > 9_500);
            UsedIds.skipIfNew(second.ids("order"), () -> Integer.MAX_VALUE);

            assertThat(ids.next()).isEqualTo(9_501);
            assertThat(second.ids("order").next()).isBetween(9_502L, 100_000_000L);
        }
    }

    @Test
    void aSequenceIsStillNew_ifItsFirstIdWasTakenBeforeTheTablesWereRead() {
        try (Coordkit kit = Coordkit.on(h2()).open()) {
            assertThat(kit.ids("order").next()).isOne();
            UsedIds.skipIfNew(kit.ids("order"), () -> 9_500);
            assertThat(kit.ids("order").next()).isEqualTo(9_501);
        }
    }

    @Test
    void aSequenceIsStillNew_whileOneOfItsDatabasesHasNoCounter() {
        SegmentOptions striped = SegmentOptions.DEFAULTS.withMode(SegmentMode.STRIPED);
        try (RangeAllocator group = SqlRangeGroup.of(2, SqlRangeOptions.DEFAULTS)
                        .add(1, h2())
                        .add(2, h2());
                IdGenerator ids = SegmentIds.over("order", group, striped, CoordObserver.NONE)) {
            group.allocate("order");
            UsedIds.skipIfNew(ids, () -> 9_500);
            assertThat(ids.next()).isGreaterThan(9_500);
        }
    }

    private static DataSource h2() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0;DB_CLOSE_DELAY=-1");
        return database;
    }
}
