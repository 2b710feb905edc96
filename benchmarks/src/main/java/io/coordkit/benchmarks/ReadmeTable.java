package io.coordkit.benchmarks;

import static io.coordkit.benchmarks.PeerTable.twice;

import io.coordkit.benchmarks.PeerTable.Results;
import io.coordkit.benchmarks.PeerTable.Row;
import java.util.List;

/** The rows of the README: each feature of the core with its default settings, beside the library that it replaces. */
final class ReadmeTable {
    private static final String OWN_LOCKS = "Redis, 8 threads with their own locks";

    static final List<Row> ROWS = List.of(
            new Row("Spring", OWN_LOCKS, "Spring's `RedisLockRegistry`", twice(RedisTable::besideSpring, 15)),
            new Row("RLock", OWN_LOCKS, "Redisson's `RLock`", twice(RedisTable::besideRLock, 15)),
            new Row(
                    "OneName",
                    "Redis, 8 clients that compete for one lock",
                    "Redisson's `RLock`",
                    twice(RedisTable::oneNameBesideRLock, 10)),
            new Row(
                    "Redlock",
                    "Redlock on 3 servers, 8 threads with their own locks",
                    "Redisson",
                    twice(RedisTable::redlockBesideRedisson, 8)),
            new Row(
                    "Etcd",
                    "etcd, 80 clients that compete for one lock",
                    "jetcd's `Lock`",
                    twice(EtcdTable::busyLock, 30)),
            new Row("Segment", "Segment IDs from MySQL, 1 thread", "CosId", twice(IdTable::segments, 3)),
            new Row("Snowflake", "Snowflake IDs, 1 thread", "CosId", () -> new Results(IdTable.snowflakes(), null)),
            new Row("Seata", "TCC on MySQL, over gRPC, 16 threads", "Seata", SeataTable::withAndWithoutDelay),
            twoPhase(Database.MYSQL),
            twoPhase(Database.POSTGRESQL));

    private ReadmeTable() {}

    private static Row twoPhase(Database database) {
        return new Row(
                "TwoPhase." + database,
                "Two-phase commit on " + database + ", 16 threads",
                "Narayana",
                twice((network, warmUp) -> TwoPhaseTable.besideNarayana(database, network, warmUp), 60));
    }
}
