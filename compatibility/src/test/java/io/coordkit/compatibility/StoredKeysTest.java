package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.etcd.EtcdIds;
import io.coordkit.id.redis.RedisIds;
import io.coordkit.id.sql.SqlRangeAllocator;
import io.coordkit.id.sql.SqlWorkerLeases;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.etcd.EtcdFence;
import io.coordkit.lock.etcd.EtcdLocks;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.lock.redis.RedisFence;
import io.coordkit.lock.redis.RedisLocks;
import io.coordkit.lock.sql.SqlLocks;
import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.EtcdServer;
import io.coordkit.testkit.server.RedisServer;
import io.etcd.jetcd.Client;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;
import org.redisson.api.RedissonClient;

/** The current version reads the locks, fences and IDs that each release left on Redis, in etcd and in databases. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("compatibility")
class StoredKeysTest {
    static final List<Arguments> STORED = Released.databasesSince(2);

    private static final Duration LONG_ENOUGH = Duration.ofMinutes(1);

    @ParameterizedTest
    @FieldSource("io.coordkit.compatibility.Released#ALL")
    void keysOnRedis_areUnderstood(int release) throws Exception {
        DataSource floor = SqlDump.load(Database.H2, Released.data(release, "redis-floor.sql"));
        try (RedisServer server = RedisServer.start()) {
            RedisKeys.load(server, Released.data(release, "redis.json"), LONG_ENOUGH);
            RedissonClient redisson = StoredData.redisson(server);
            RedisFence fence = RedisFence.using(redisson, Shelf.ERA);
            try (LockClient locks = RedisLocks.using(redisson);
                    RangeAllocator ranges = RedisIds.ranges(redisson, SqlRangeAllocator.using(floor));
                    WorkerLeaseSource workers = RedisIds.workers(redisson)) {
                assertContinues(
                        release,
                        "redis-taken.txt",
                        () -> RedisKeys.expire(server),
                        locks,
                        hold -> fence.enter(Shelf.GUARDED, hold),
                        ranges,
                        workers);
            } finally {
                redisson.shutdown();
            }
        }
    }

    @ParameterizedTest
    @FieldSource("io.coordkit.compatibility.Released#ALL")
    void keysOnEtcd_areUnderstood(int release) throws Exception {
        try (EtcdServer server = EtcdServer.start();
                Client client = StoredData.client(server)) {
            long lease = EtcdKeys.load(client, Released.data(release, "etcd.txt"), LONG_ENOUGH);
            EtcdFence fence = EtcdFence.using(client, Shelf.ERA);
            try (LockClient locks = EtcdLocks.using(client);
                    RangeAllocator ranges = EtcdIds.ranges(client, 1000);
                    WorkerLeaseSource workers = EtcdIds.workers(client)) {
                assertContinues(
                        release,
                        "etcd-taken.txt",
                        () -> client.getLeaseClient().revoke(lease).join(),
                        locks,
                        hold -> fence.enter(StoredData.guarded(), hold).get(),
                        ranges,
                        workers);
            }
        }
    }

    /** Release 1 had no locks in databases. */
    @ParameterizedTest
    @FieldSource("STORED")
    void rowsInDatabases_areUnderstood(int release, Database kind) throws Exception {
        DataSource database = SqlDump.load(kind, Released.data(release, kind.prefix() + "-locks.sql"));
        expireAt(database, Instant.now().plus(Duration.ofMinutes(10)));
        try (LockClient locks = SqlLocks.using(database);
                RangeAllocator ranges = SqlRangeAllocator.using(database);
                WorkerLeaseSource workers = SqlWorkerLeases.using(database)) {
            assertContinues(
                    release,
                    kind.prefix() + "-taken.txt",
                    () -> expireAt(database, Instant.now().minusSeconds(60)),
                    locks,
                    StoredData.fenceIn(database),
                    ranges,
                    workers);
        }
    }

    private static void expireAt(DataSource database, Instant end) throws SQLException {
        Database.execute(database, "UPDATE coordkit_lock SET expires_at = " + end.toEpochMilli());
    }

    private static void assertContinues(
            int release,
            String file,
            Executable expire,
            LockClient locks,
            Shelf.Fence fence,
            RangeAllocator ranges,
            WorkerLeaseSource workers)
            throws Exception {
        String[] taken = Files.readString(Released.data(release, file)).strip().split(" ", -1);
        long token = Long.parseLong(taken[0]);
        long lastId = Long.parseLong(taken[1]);

        assertThat(locks.mutex(Shelf.LOCK).tryAcquire())
                .as("held until its TTL ends")
                .isEmpty();
        // An address belongs to a token. On etcd that is a revision, which the loaded keys do not keep.
        if (release >= 8 && !file.startsWith("etcd")) {
            assertThat(Shelf.addressOfLeader(locks)).contains(Shelf.LEADER);
        }
        assertDoesNotThrow(expire);
        try (LockClient early = MemoryLocks.create().connect();
                Hold older = early.mutex(Shelf.LOCK).acquire(LONG_ENOUGH);
                Hold hold = locks.mutex(Shelf.LOCK).acquire(LONG_ENOUGH)) {
            assertThat(older.token()).isLessThan(token);
            older.closeAndWait(LONG_ENOUGH); // its own store would confirm it
            assertThat(fence.enter(older))
                    .as("a token older than the stored one")
                    .isFalse();
            assertThat(hold.token()).isGreaterThan(token);
            assertThat(fence.enter(hold)).isTrue();
        }
        assertThat(ranges.allocate(Shop.TAG, 10).from()).isGreaterThan(lastId);
        // A store that has just started may have lost a record, so it keeps every number reserved for one more window.
        Patiently.await("the worker number is free", LONG_ENOUGH, () -> isFree(workers));
    }

    private static boolean isFree(WorkerLeaseSource workers) {
        try {
            return workers.acquire(Shop.TAG, 1, Shop.WINDOW).worker() == 0;
        } catch (IdUnavailableException taken) {
            return false;
        }
    }
}
