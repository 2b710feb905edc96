package io.coordkit.id.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdRange;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.RangeGuarantee;
import io.coordkit.id.sql.SqlRangeAllocator;
import io.coordkit.id.sql.SqlRangeGroup;
import io.coordkit.id.sql.SqlRangeOptions;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordEvent.IdCounterWentBack;
import io.coordkit.testkit.Patiently;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a generator does when its store has lost writes. */
class CounterWentBackTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final SegmentOptions OPTIONS =
            SegmentOptions.DEFAULTS.withRunway(Duration.ZERO).withPatience(MAX_WAIT);

    private final List<CoordEvent> events = new CopyOnWriteArrayList<>();
    private final ScriptedAllocator allocator = sized(10);

    private static ScriptedAllocator sized(int step) {
        ScriptedAllocator sized = new ScriptedAllocator(step);
        sized.guarantees.add(RangeGuarantee.SIZED);
        return sized;
    }

    private RangeFetch fetch(RangeAllocator from, long limit) {
        return new RangeFetch("order", from, events::add, System::nanoTime, limit);
    }

    /** Returns the first ID of the last of this many usable segments. */
    private static long take(RangeFetch fetch, int segments) {
        long first = 0;
        for (int left = segments; left > 0; ) {
            Segment segment = fetch.next(0, () -> {}).orElse(null);
            if (segment != null) {
                first = segment.id(0);
                left--;
            }
        }
        return first;
    }

    private List<CoordEvent> losses() {
        return events.stream().filter(IdCounterWentBack.class::isInstance).toList();
    }

    @Test
    void smallLoss_skips100Segments_withOneRange() {
        RangeFetch fetch = fetch(allocator, Long.MAX_VALUE);
        take(fetch, 3);
        allocator.nextFrom.set(11);

        assertThat(take(fetch, 1)).isEqualTo(31 + 100 * 10);
        assertThat(allocator.requests).containsExactly(0L, 0L, 0L, 0L, 1_010L, 0L);
        assertThat(losses()).containsExactly(new IdCounterWentBack("order", 31, 11));
    }

    @Test
    void counterThatKeepsGoingBack_failsTheFetch_whichIsThenRetriedAfterAPause() {
        RangeFetch fetch = fetch(allocator, Long.MAX_VALUE);
        take(fetch, 1);
        for (int loss = 0; loss < 2; loss++) {
            allocator.nextFrom.set(1);
            assertThat(fetch.next(0, () -> {})).isEmpty();
        }
        allocator.nextFrom.set(1);

        assertThatThrownBy(() -> fetch.next(0, () -> {})).hasMessageContaining("keeps going back");
        assertThat(take(fetch, 1)).isGreaterThan(1_000);
    }

    @Test
    void largeLoss_isSkippedTenTimes() {
        RangeFetch fetch = fetch(allocator, Long.MAX_VALUE);
        take(fetch, 50);
        allocator.nextFrom.set(101);

        assertThat(take(fetch, 1)).isEqualTo(501 + 10 * 400);
    }

    @Test
    void resets_countNoJumpAsALoss_notEvenThatOfAnotherGenerator() {
        RangeFetch fetch = fetch(allocator, Long.MAX_VALUE);
        allocator.nextFrom.set(1_000_001);
        long first = take(fetch, 1);
        for (int reset = 1; reset <= 5; reset++) {
            allocator.nextFrom.set(1);
            assertThat(take(fetch, 1)).isEqualTo(first + reset * 1_010L);
        }
        assertThat(losses()).hasSize(5);
    }

    @Test
    void lossDuringTheJump_isReportedToo_andTheJumpIsRepeated() {
        RangeFetch fetch = fetch(allocator, Long.MAX_VALUE);
        take(fetch, 3);
        allocator.nextFrom.set(11);
        assertThat(fetch.next(0, () -> {})).isEmpty();
        assertThat(fetch.next(0, () -> {})).isEmpty();
        allocator.nextFrom.set(501);

        assertThat(take(fetch, 1)).isEqualTo(1_031);
        assertThat(losses()).hasSize(2);
    }

    @Test
    void withoutSizes_atMost100RangesBeyondTheOwnEndAreDiscarded() {
        allocator.guarantees.remove(RangeGuarantee.SIZED);
        RangeFetch fetch = fetch(allocator, Long.MAX_VALUE);
        take(fetch, 50);
        allocator.nextFrom.set(1);

        assertThat(take(fetch, 1)).isEqualTo(501 + 100 * 10);
    }

    @Test
    void allMargins_takeAtMostATenthOfWhatWasLeft() {
        RangeFetch fetch = fetch(allocator, 15_011);
        take(fetch, 1);
        List<Long> firsts = new ArrayList<>();
        for (int reset = 0; reset < 4; reset++) {
            allocator.nextFrom.set(1);
            firsts.add(take(fetch, 1));
        }
        assertThat(firsts).containsExactly(1_011L, 1_511L, 1_521L, 1_531L);
    }

    @Test
    void dailyNumbers_keepNineTenthsOfTheDay() {
        ScriptedAllocator single = sized(1);
        InstantSource noon = InstantSource.fixed(Instant.parse("2026-11-25T12:00:00Z"));
        try (Segments segments = Segments.over(single, OPTIONS, events::add, noon, System::nanoTime)) {
            IdGenerator ids = segments.daily("order", ZoneOffset.UTC, 2);
            ids.fill(new long[10]);
            single.nextFrom.set(1);

            assertThat(LongStream.generate(ids::next)
                            .limit(5)
                            .map(id -> id % 100)
                            .toArray())
                    .isSorted()
                    .doesNotHaveDuplicates()
                    .satisfies(numbers -> assertThat(numbers[4]).isBetween(20L, 25L));
        }
    }

    @Test
    void aNarrowColumn_limitsTheMargin() throws SQLException {
        DataSource database = h2();
        execute(database, "CREATE TABLE id_generator (biz_type VARCHAR(9), max_id SMALLINT, step INT, version INT)");
        try (RangeAllocator table = SqlRangeAllocator.using(database)) {
            RangeFetch fetch = fetch(table, Long.MAX_VALUE);
            take(fetch, 2);
            execute(database, "DELETE FROM id_generator");

            assertThat(take(fetch, 1)).isEqualTo(2_001 + 3_000);
        }
    }

    @Test
    void oneOfSeveralDatabases_isSkippedAhead_andTheOthersAreNot() throws SQLException {
        DataSource second = h2();
        try (RangeAllocator group = SqlRangeGroup.of(4, SqlRangeOptions.DEFAULTS.withStep(10))
                .add(1, h2())
                .add(2, second)) {
            RangeFetch fetch = fetch(group, Long.MAX_VALUE);
            assertThat(take(fetch, 4)).isEqualTo(51);
            execute(second, "UPDATE id_generator SET max_id = 10");

            List<Long> firsts =
                    LongStream.generate(() -> take(fetch, 1)).limit(110).boxed().toList();
            assertThat(firsts).startsWith(81L, 121L);
            assertThat(firsts.stream().filter(first -> first % 40 == 11))
                    .first()
                    .isEqualTo(51L + 101 * 40);
            assertThat(losses()).containsExactly(new IdCounterWentBack("order", 61, 11));
        }
    }

    /** In striped mode, the loss is noticed while the thread has the rest of a block of 100 IDs. */
    @ParameterizedTest
    @EnumSource
    void fetchedIds_areNeitherIssuedNorReturned(SegmentMode mode) {
        ScriptedAllocator store = sized(6_400);
        try (IdGenerator ids = SegmentIds.over("order", store, OPTIONS.withMode(mode), events::add)) {
            ids.next();
            store.nextFrom.set(1);
            for (int i = 0; i < 3_200; i++) {
                ids.next();
            }
            Patiently.await("the loss is noticed", MAX_WAIT, () -> !losses().isEmpty());

            assertThat(ids.next()).isEqualTo(6_401 + 100 * 6_400);
        }
        assertThat(store.returned).extracting(IdRange::from).allMatch(from -> from > 6_401 + 100 * 6_400);
    }

    @Test
    void aFailedJump_isRepeatedBeforeAnyIdIsIssued() {
        try (IdGenerator ids = SegmentIds.over("order", allocator, OPTIONS, event -> {
            if (event instanceof IdCounterWentBack) {
                allocator.nextFrom.set(101); // other generators continue
                allocator.failuresToCome.set(2);
                events.add(event);
            }
        })) {
            ids.next();
            allocator.nextFrom.set(1);
            ids.fill(new long[5]);
            Patiently.await("the loss is noticed", MAX_WAIT, () -> !losses().isEmpty());

            assertThat(ids.next()).isEqualTo(1_011);
        }
    }

    private static DataSource h2() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0;DB_CLOSE_DELAY=-1");
        return database;
    }

    private static void execute(DataSource database, String sql) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
