package io.coordkit.benchmarks;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.id.IdGenerator;
import io.coordkit.testkit.server.SqlServer;
import java.time.Duration;
import me.ahoo.cosid.jdbc.JdbcIdSegmentDistributor;
import me.ahoo.cosid.jdbc.JdbcIdSegmentInitializer;
import me.ahoo.cosid.segment.SegmentChainId;
import me.ahoo.cosid.snowflake.MillisecondSnowflakeId;

/** Compares the IDs that one thread gets from Coordkit and from CosId. Coordkit has its store in MySQL. */
final class IdTable {
    private static final int BATCH = 1000;
    /** Coordkit's segments grow to this size by default. */
    private static final long STEP = 1_000_000;

    private IdTable() {}

    /** Both sides prefetch their segments from the same database. */
    static Comparison segments(Network network, Duration warmUp) throws Exception {
        try (SqlServer server = Database.MYSQL.start();
                HikariDataSource pool = pool(network.createDatabase(server, "ids"));
                Coordkit kit = Coordkit.on(pool).open()) {
            JdbcIdSegmentInitializer tables = new JdbcIdSegmentInitializer(pool);
            tables.initCosIdTable();
            tables.initIdSegment("shop.order", 0);
            try (SegmentChainId cosId = new SegmentChainId(new JdbcIdSegmentDistributor("shop", "order", STEP, pool))) {
                return compare(kit.ids("order"), cosId, warmUp);
            }
        }
    }

    /** Coordkit leases its worker ID, and CosId has a fixed one. */
    static Comparison snowflakes() throws Exception {
        try (SqlServer server = Database.MYSQL.start();
                HikariDataSource pool = pool(server.createDatabase("ids"));
                Coordkit kit = Coordkit.on(pool)
                        .set("coordkit.ids.event.type", "snowflake")
                        .open()) {
            return compare(kit.ids("event"), new MillisecondSnowflakeId(1), Duration.ofSeconds(2));
        }
    }

    private static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        return pool;
    }

    /** Each side has its own loop, so that the compiler can inline the generator. */
    private static Comparison compare(IdGenerator ours, me.ahoo.cosid.IdGenerator cosId, Duration warmUp)
            throws Exception {
        Workers coordkit = thread -> () -> {
            for (int i = 0; i < BATCH; i++) {
                long _ = ours.next();
            }
        };
        Workers peer = thread -> () -> {
            for (int i = 0; i < BATCH; i++) {
                long _ = cosId.generate();
            }
        };
        Comparison.warmUp(1, coordkit, peer, warmUp);
        return Comparison.ofBatches(1, BATCH, coordkit, peer, Rounds.USUAL_ROUND);
    }
}
