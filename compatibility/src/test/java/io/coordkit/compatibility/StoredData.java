package io.coordkit.compatibility;

import io.coordkit.id.RangeAllocator;
import io.coordkit.id.etcd.EtcdIds;
import io.coordkit.id.redis.RedisIds;
import io.coordkit.id.sql.SqlRangeAllocator;
import io.coordkit.id.sql.SqlWorkerLeases;
import io.coordkit.lock.etcd.EtcdFence;
import io.coordkit.lock.etcd.EtcdLocks;
import io.coordkit.lock.redis.RedisFence;
import io.coordkit.lock.redis.RedisLocks;
import io.coordkit.lock.sql.SqlLocks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.product.fixtures.Database;
import io.coordkit.sql.SqlFence;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.internal.ReleasedJars;
import io.coordkit.testkit.server.EtcdServer;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.core.SqlTxnLog;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import javax.sql.DataSource;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/**
 * Writes the data of the last release with its jars, on servers that this program starts. Run it once per release,
 * with the command in {@code released/README.md}.
 */
final class StoredData {
    private static final Path HOME = Released.data(Released.LAST, "");

    private StoredData() {}

    /** Without arguments, starts this program again with the released jars. */
    public static void main(String[] arguments) throws Exception {
        if (arguments.length == 0) {
            try (ChildJvm released = ChildJvm.startOn(
                    ReleasedJars.classPath(), StoredData.class, Path.of("target/stored-data.log"), "write")) {
                System.out.println("exit status " + released.waitFor(Duration.ofMinutes(15)));
            }
            return;
        }
        System.setProperty("coordkit.servers", "processes"); // the installed pg_dump must fit the server
        Files.createDirectories(HOME);
        waits();
        backlogs();
        sqlLocks();
        redis();
        etcd();
        incidents();
        transactions(); // last, because its coordinator keeps writing to the log in files
        System.exit(0); // a shutdown hook stops the shared servers
    }

    private static void transactions() throws Exception {
        for (Database kind : Database.values()) {
            DataSource database = kind.create();
            Shop.leaveUnfinished(SqlTxnLog.using(database), database);
            SqlDump.write(kind, database, HOME.resolve(kind.prefix() + ".sql"));
        }

        DataSource besideFiles = Database.H2.create();
        Shop.leaveUnfinished(FileTxnLog.open(HOME.resolve("log")), besideFiles);
        SqlDump.write(Database.H2, besideFiles, HOME.resolve("beside-log.sql"));
    }

    private static void backlogs() throws Exception {
        for (Database kind : Database.values()) {
            DataSource database = kind.create();
            Effects.createTable(database);
            new Backlogs(database, Stalls.ON).leave();
            SqlDump.write(kind, database, HOME.resolve(kind.prefix() + "-backlogs.sql"));
        }
    }

    private static void waits() throws Exception {
        for (Database kind : Database.values()) {
            DataSource database = kind.create();
            Effects.createTable(database);
            new WaitingSagas(database).leave();
            WaitingMessages.leave(database);
            SqlDump.write(kind, database, HOME.resolve(kind.prefix() + "-waits.sql"));
        }
    }

    private static void incidents() throws Exception {
        for (Database kind : Database.values()) {
            DataSource database = kind.create();
            Effects.createTable(database);
            Incidents.leaveAll(database);
            SqlDump.write(kind, database, HOME.resolve(kind.prefix() + "-incidents.sql"));
        }
    }

    private static void sqlLocks() throws Exception {
        for (Database kind : Database.values()) {
            DataSource database = kind.create();
            Database.execute(
                    database,
                    "CREATE TABLE shelf (name VARCHAR(20) PRIMARY KEY, fence_era INT NOT NULL, fence_token BIGINT NOT NULL)");
            Database.execute(database, "INSERT INTO shelf VALUES ('" + Shelf.GUARDED + "', 0, 0)");
            String taken = Shelf.take(
                    SqlLocks.using(database, Shelf.OPTIONS, CoordObserver.NONE),
                    fenceIn(database),
                    SqlRangeAllocator.using(database),
                    SqlWorkerLeases.using(database));
            SqlDump.write(kind, database, HOME.resolve(kind.prefix() + "-locks.sql"));
            Files.writeString(HOME.resolve(kind.prefix() + "-taken.txt"), taken + "\n");
        }
    }

    static Shelf.Fence fenceIn(DataSource database) {
        SqlFence fence = new SqlFence("shelf", "name", Shelf.ERA);
        return hold -> {
            try (Connection connection = database.getConnection()) {
                connection.setAutoCommit(false);
                boolean entered = fence.enter(connection, Shelf.GUARDED, hold);
                connection.commit();
                return entered;
            }
        };
    }

    private static void redis() throws Exception {
        DataSource floor = Database.H2.create();
        try (RedisServer server = RedisServer.start()) {
            RedissonClient redisson = redisson(server);
            RedisFence fence = RedisFence.using(redisson, Shelf.ERA);
            RangeAllocator ranges = RedisIds.ranges(redisson, SqlRangeAllocator.using(floor));
            String taken = Shelf.take(
                    RedisLocks.using(redisson, Shelf.OPTIONS, CoordObserver.NONE),
                    hold -> fence.enter(Shelf.GUARDED, hold),
                    ranges,
                    RedisIds.workers(redisson));
            var _ = RedisLocks.using(redisson, Shelf.OPTIONS, CoordObserver.NONE)
                    .mutex(Shelf.LOCK)
                    .acquireAsync(Duration.ofMinutes(1));
            Patiently.await(
                    "a waiter has arrived",
                    Duration.ofMinutes(1),
                    () -> redisson.getKeys().getKeysStream().anyMatch(key -> key.contains(":a:")));
            RedisKeys.write(server, HOME.resolve("redis.json"));
            SqlDump.write(Database.H2, floor, HOME.resolve("redis-floor.sql"));
            Files.writeString(HOME.resolve("redis-taken.txt"), taken + "\n");
        }
    }

    static RedissonClient redisson(RedisServer server) {
        Config config = new Config();
        config.useSingleServer().setAddress(server.uri());
        return Redisson.create(config);
    }

    private static void etcd() throws Exception {
        try (EtcdServer server = EtcdServer.start()) {
            Client client = client(server);
            EtcdFence fence = EtcdFence.using(client, Shelf.ERA);
            String taken = Shelf.take(
                    EtcdLocks.using(client, Shelf.OPTIONS, CoordObserver.NONE),
                    hold -> fence.enter(guarded(), hold).get(),
                    EtcdIds.ranges(client, 1000),
                    EtcdIds.workers(client));
            EtcdKeys.write(client, HOME.resolve("etcd.txt"));
            Files.writeString(HOME.resolve("etcd-taken.txt"), taken + "\n");
        }
    }

    static Client client(EtcdServer server) {
        return Client.builder().endpoints("http://" + server.address()).build();
    }

    static ByteSequence guarded() {
        return ByteSequence.from(Shelf.GUARDED, StandardCharsets.UTF_8);
    }
}
