package io.coordkit.id.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.id.IdRange;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLease;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.spi.WorkerRecord;
import io.coordkit.id.spi.WorkerRecords.Records;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.SqlEndpoint;
import io.coordkit.testkit.server.UrlDataSource;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** The primary restarts, and later fails over to a replica that lacks its latest commits. */
@CoordkitServers
abstract class LostCommitsCases {
    private static final Duration WINDOW = Duration.ofMinutes(10);

    abstract SqlEndpoint asynchronous();

    @Test
    void restartSkipsNothing_andFailoverRepeatsNothing() {
        try (SqlEndpoint servers = asynchronous()) {
            DataSource database = new UrlDataSource(servers.createDatabase("shop"));
            RangeAllocator ranges = SqlRangeAllocator.using(database);
            WorkerLeaseSource workers = SqlWorkerLeases.using(database);
            IdRange first = ranges.allocate("order");
            WorkerLease released = workers.acquire("event", 1, Duration.ofMillis(100));
            released.release(Instant.EPOCH);

            servers.restartPrimary();

            assertThat(ranges.allocate("order").from()).isEqualTo(first.to());
            servers.awaitReplicated();
            servers.stallReplica();
            WorkerTable slow = SqlWorkerLeases.table(IdDatabase.of(database, Optional.empty()), database, "Slow");
            Records read = slow.readAll("event", WINDOW);
            IdRange lostRange = ranges.allocate("order", 50_000);
            WorkerLease lostLease = workers.acquire("event", 1, WINDOW);
            assertThat(lostLease.window().from()).isEqualTo(released.window().from());

            servers.failOver();

            assertThat(SqlRangeAllocator.using(database).allocate("order").from())
                    .isGreaterThanOrEqualTo(lostRange.to());
            WorkerRecord free = read.entries().get(0).record();
            WorkerRecord late = new WorkerRecord("slow", read.now().plus(WINDOW));
            assertThat(slow.replace("event", 0, free, late, read.now(), WINDOW))
                    .as("a write after a read on the old primary")
                    .isFalse();
            slow.readAll("event", WINDOW);
            assertThat(slow.replace("event", 0, free, late, read.now(), WINDOW))
                    .as("the same, after another thread has read on the new primary")
                    .isFalse();
            assertThat(SqlWorkerLeases.using(database)
                            .acquire("event", 1, WINDOW)
                            .window()
                            .from())
                    .isAfter(lostLease.window().until());
        }
    }
}
