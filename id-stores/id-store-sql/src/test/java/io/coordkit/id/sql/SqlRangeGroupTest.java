package io.coordkit.id.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.id.IdRange;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeAllocator;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.MariaDbServer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SqlRangeGroupTest {
    private static final int STEP = 10;
    private static final SqlRangeOptions OPTIONS = SqlRangeOptions.DEFAULTS.withStep(STEP);

    private static String h2() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0";
    }

    private static SqlRangeGroup group(int limit, String... urls) {
        return group(limit, OPTIONS, urls);
    }

    private static SqlRangeGroup group(int limit, SqlRangeOptions options, String... urls) {
        SqlRangeGroup group = SqlRangeGroup.of(limit, options);
        for (int i = 0; i < urls.length; i++) {
            group.add(i + 1, urls[i], new Properties());
        }
        return group;
    }

    @Test
    void databases_allocateInTurn_eachWithItsOwnRanges() {
        RangeAllocator group = group(16, h2(), h2());

        List<IdRange> ranges = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            ranges.add(group.allocate("order", 1_000));
        }

        assertThat(ranges)
                .containsExactlyInAnyOrder(
                        new IdRange(1, 11), new IdRange(11, 21), new IdRange(161, 171), new IdRange(171, 181));
    }

    @Test
    void deadDatabase_delaysNoCaller_andIsUsedAgainWhenItIsBack() {
        try (MariaDbServer one = MariaDbServer.start();
                MariaDbServer other = MariaDbServer.start()) {
            RangeAllocator group = group(4, one.createDatabase("ids"), other.createDatabase("ids"));
            List<IdRange> ranges = new ArrayList<>(take(group, 20));
            one.kill9();
            ranges.addAll(take(group, 20));
            // Only the restarted database is left now, and it is used although its pause is not over.
            one.restart();
            other.kill9();
            ranges.addAll(take(group, 20));

            assertThat(ranges).hasSize(60);
            assertDisjoint(ranges);
            one.kill9();
            assertThatThrownBy(() -> group.allocate("order"))
                    .isInstanceOf(IdUnavailableException.class)
                    .hasMessageContainingAll("'order'", "none of 2 databases");
        }
    }

    @Test
    void databaseThatIsDown_doesNotPreventTheStart() {
        RangeAllocator group = group(4, "jdbc:h2:tcp://127.0.0.1:" + FreePort.find() + "/none", h2());

        assertThat(take(group, 5)).hasSize(5);
    }

    @Test
    void databaseIsAddedOnline_whileThreeGeneratorsIssueIds() throws Exception {
        String[] urls = {h2(), h2(), h2(), h2()};
        AtomicInteger issued = new AtomicInteger();
        CountDownLatch added = new CountDownLatch(3);
        List<Callable<List<IdRange>>> generators = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            SqlRangeGroup group = group(16, urls[0], urls[1], urls[2]);
            int rangesBefore = 40 * (i + 1);
            generators.add(() -> {
                List<IdRange> ranges = new ArrayList<>();
                // Each generator adds the database at a different time.
                while (issued.get() < rangesBefore) {
                    ranges.add(group.allocate("order"));
                    issued.incrementAndGet();
                }
                group.add(4, urls[3], new Properties());
                added.countDown();
                while (added.getCount() > 0 || issued.get() < 400) {
                    ranges.add(group.allocate("order"));
                    issued.incrementAndGet();
                }
                assertThat(added.await(60, TimeUnit.SECONDS)).isTrue();
                return ranges;
            });
        }

        List<IdRange> ranges =
                Crowd.run(generators).stream().flatMap(List::stream).toList();

        assertDisjoint(ranges);
        assertThat(ranges).anyMatch(SqlRangeGroupTest::isOfDatabaseFour);
        assertThat(ranges).anyMatch(range -> !isOfDatabaseFour(range));
    }

    @Test
    void clientWithOtherSettings_isRefused() {
        String[] urls = {h2(), h2()};
        take(group(16, urls), 4);
        SqlRangeGroup swapped = SqlRangeGroup.of(16, OPTIONS);
        swapped.add(1, urls[1], new Properties());

        for (RangeAllocator other : List.of(
                group(8, urls),
                swapped,
                SqlRangeGroup.of(16, OPTIONS.withStep(20)).add(1, urls[0], new Properties()))) {
            assertRefused(other);
        }
    }

    @Test
    void clientWithOtherSettings_isRefused_ifOnlyOneDatabaseHasARow() {
        String[] urls = {h2(), h2(), h2()};
        take(group(16, urls), 1); // only one of them has a row now

        assertRefused(group(16, OPTIONS.withStep(2 * STEP), urls));
        assertThat(take(group(16, urls), 3)).hasSize(3);
        // The step in the first database's row fits these settings too: 16 times 10 is 8 times 20.
        assertRefused(group(8, OPTIONS.withStep(2 * STEP), urls));
    }

    private static void assertRefused(RangeAllocator other) {
        assertThatThrownBy(() -> other.allocate("order"))
                .isInstanceOf(IdUnavailableException.class)
                .hasMessageContaining("does not match database");
    }

    @Test
    void numbersOutOfRange_areRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> SqlRangeGroup.of(0, OPTIONS));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> group(2, h2(), h2(), h2()))
                .withMessageContaining("was 3");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> group(4, h2()).add(1, h2(), new Properties()))
                .withMessageContaining("number 1 is already used");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SqlRangeGroup.of(2, OPTIONS.withTable(SqlRangeTable.LEAF_ALLOC)))
                .withMessageContaining("leaf-alloc");
    }

    private static boolean isOfDatabaseFour(IdRange range) {
        return (range.from() - 1) / STEP % 16 == 3;
    }

    private static List<IdRange> take(RangeAllocator allocator, int count) {
        List<IdRange> ranges = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ranges.add(allocator.allocate("order"));
        }
        return ranges;
    }

    private static void assertDisjoint(List<IdRange> ranges) {
        List<IdRange> sorted =
                ranges.stream().sorted(Comparator.comparingLong(IdRange::from)).toList();
        for (int i = 1; i < sorted.size(); i++) {
            assertThat(sorted.get(i).from())
                    .isGreaterThanOrEqualTo(sorted.get(i - 1).to());
        }
    }
}
