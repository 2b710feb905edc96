package io.coordkit.id.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.id.IdRange;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLease;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerWindow;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.UrlDataSource;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;

/** Rows that another server wrote. These tests edit the column; {@link LostCommitsCases} has real failovers. */
@CoordkitServers
class ServerColumnTest {
    private static final Duration WINDOW = Duration.ofMinutes(10);
    private static final String COUNTERS = "id_generator";
    private static final String WORKERS = "coordkit_worker_lease";

    private final String name =
            "moved_" + UUID.randomUUID().toString().replace("-", "").substring(0, 20);
    private final String url = Servers.shared().mariaDb().createDatabase(name);
    private final DataSource database = new UrlDataSource(url);

    private void execute(String statement) {
        Jdbi.create(database).useHandle(db -> db.execute(statement));
    }

    private void move(String table) {
        execute("UPDATE " + table + " SET coordkit_server = 'other'");
    }

    @Test
    void counter_skips100OfItsLargestRecentRanges_once() {
        RangeAllocator ranges = SqlRangeAllocator.using(database);
        ranges.allocate("order", 32_000);
        IdRange last = ranges.allocate("order");
        move(COUNTERS);

        IdRange first = ranges.allocate("order");

        assertThat(first.from()).isEqualTo(last.to() + 100 * 30_000);
        assertThat(first.size()).isEqualTo(1_000);
        assertThat(ranges.allocate("order").from()).isEqualTo(first.to());
        move(COUNTERS);
        assertThat(ranges.allocate("order").from()).as("a skip is no range").isLessThan(first.to() + 100 * 30_000);
    }

    @Test
    void quietCounter_skipsTwoRangesOfTheDefaultMaximumSize() {
        RangeAllocator ranges = SqlRangeAllocator.using(database);
        ranges.allocate("order");
        move(COUNTERS);

        assertThat(ranges.allocate("order").from()).isEqualTo(2_001_001);
    }

    @Test
    void skip_takesAtMostATenthOfWhatTheColumnHasLeft() {
        execute("CREATE TABLE id_generator (biz_type VARCHAR(9), max_id SMALLINT, step INT, version INT)");
        RangeAllocator ranges = SqlRangeAllocator.using(database);
        ranges.allocate("order");
        move(COUNTERS);

        assertThat(ranges.allocate("order").from()).isEqualTo(4_001);
    }

    @Test
    void databaseOfAGroup_skipsToARangeOfItsOwn() {
        SqlRangeGroup ranges = SqlRangeGroup.of(3, SqlRangeOptions.DEFAULTS).add(2, database);
        ranges.allocate("order");
        move(COUNTERS);
        assertThat(ranges.allocate("order").from()).isEqualTo(2_005_001);

        move(COUNTERS);
        assertThat(ranges.allocateAbove("order", 0, 0, 2_088_000).orElseThrow().from())
                .isEqualTo(2_014_001);
    }

    @Test
    void movedCounter_takesNothingBack() {
        RangeAllocator ranges = SqlRangeAllocator.using(database);
        IdRange range = ranges.allocate("order");
        move(COUNTERS);

        assertThat(ranges.giveBack("order", range)).isFalse();
    }

    @Test
    void releasedTables_areRejectedWithoutTheRightToAlter_andGetTheColumnsWithIt() {
        SqlRangeAllocator.using(database).allocate("order");
        SqlWorkerLeases.using(database).acquire("order", 1, WINDOW).release(Instant.EPOCH);
        execute("ALTER TABLE id_generator DROP COLUMN coordkit_server, DROP COLUMN coordkit_step");
        execute("ALTER TABLE coordkit_worker_lease DROP COLUMN coordkit_server");
        execute("CREATE USER " + name + " IDENTIFIED BY 'pw'");
        execute("GRANT SELECT, INSERT, UPDATE ON " + name + ".* TO " + name);
        DataSource restricted =
                new UrlDataSource(url.replaceFirst("user=[^&]*(&password=[^&]*)?", "user=" + name + "&password=pw"));
        assertThatThrownBy(() -> SqlRangeAllocator.using(restricted))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("R__coordkit_id_sql_002.sql");
        assertThatThrownBy(() -> SqlWorkerLeases.using(restricted))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("R__coordkit_id_sql_002.sql");
        assertThat(columns()).isEmpty();

        RangeAllocator with = SqlRangeAllocator.using(database);
        WorkerLeaseSource workersWith = SqlWorkerLeases.using(database);

        assertThat(columns()).hasSize(3);
        assertThat(with.allocate("order").from()).as("a row without a server").isEqualTo(1_001);
        assertThat(SqlRangeAllocator.using(restricted).allocate("order").from()).isEqualTo(2_001);
        execute("UPDATE id_generator SET max_id = max_id + 1000, version = version + 1"); // as release 8 allocates
        assertThat(with.allocate("order").from()).isEqualTo(4_001);
        WorkerLease lease = SqlWorkerLeases.using(restricted).acquire("order", 1, WINDOW);
        lease.release(Instant.EPOCH);
        assertThat(workersWith.acquire("order", 1, WINDOW).window().from())
                .isEqualTo(lease.window().from());
    }

    private List<String> columns() {
        return Jdbi.create(database)
                .withHandle(db -> db.select("SELECT column_name FROM information_schema.columns"
                                + " WHERE table_schema = DATABASE() AND column_name LIKE 'coordkit%'")
                        .mapTo(String.class)
                        .list());
    }

    @Test
    void ownerWhoseLeaseHasNotExpired_continuesWithoutAPause() {
        SqlWorkerLeases.using(database).close();
        execute("INSERT INTO coordkit_worker_lease (tag, worker, owner, reserved_until) VALUES ('order', 0, '', 0)");
        WorkerLease lease = SqlWorkerLeases.using(database).acquire("order", 1, WINDOW);
        Instant from = lease.window().from();
        move(WORKERS);

        assertThat(lease.renew().from()).isEqualTo(from);
    }

    @Test
    void ownerWhoseLeaseHasExpired_waitsForAWindow() {
        WorkerWindow renewed = expiredAndMoved().renew();

        assertThat(renewed.from()).isAfter(renewed.until());
    }

    @Test
    void releaseOfAnExpiredLease_keepsTheTimeOfALostOwner() {
        WorkerLease lease = expiredAndMoved();
        Instant before = table().readAll("order", WINDOW).now();

        lease.release(Instant.EPOCH);

        assertThat(table().readAll("order", WINDOW).entries().get(0).usedUntil())
                .isAfterOrEqualTo(before.plusMillis(100));
    }

    private WorkerLease expiredAndMoved() {
        WorkerLease lease = SqlWorkerLeases.using(database).acquire("order", 1, Duration.ofMillis(100));
        WorkerTable table = table();
        Patiently.await(
                "the lease expires",
                WINDOW,
                () -> table.readAll("order", WINDOW)
                        .now()
                        .isAfter(lease.window().until().plusMillis(1)));
        move(WORKERS);
        return lease;
    }

    private WorkerTable table() {
        return SqlWorkerLeases.table(IdDatabase.of(database, Optional.empty()), database, "The database");
    }
}
