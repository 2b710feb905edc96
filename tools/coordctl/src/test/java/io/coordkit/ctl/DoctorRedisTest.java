package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.FakedClock;
import io.coordkit.testkit.server.RedisCluster;
import io.coordkit.testkit.server.RedisSentinels;
import io.coordkit.testkit.server.RedisServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@CoordkitServers(own = true)
@Tag("extended")
class DoctorRedisTest {
    private static final String RIGHTS = "~shop:* &shop:* +@read +@write +@scripting +@pubsub +@connection +info +time";

    @Test
    void goodServer_hasNothingToCorrect_andStaysEmpty() {
        try (RedisServer redis = RedisServer.startDurable()) {
            DoctorRun.of(withRights(redis, RIGHTS), "--strict")
                    .exits(ExitCode.DONE)
                    .has("ok", "eviction")
                    .hides("s3cretWord");

            assertThat(redis.info("rdb_changes_since_last_save")).isEqualTo("0");
        }
    }

    @Test
    void evictionAndNoPersistence_areFound_asTheStartFindsThem(RedisServer redis) {
        redis.command("CONFIG", "SET", "maxmemory", "100mb");
        redis.command("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");

        DoctorRun.of(Map.of(
                        "coordkit.locks.uri",
                        redis.uri(),
                        "coordkit.ids.a.type",
                        "segment",
                        "coordkit.ids.a.store",
                        redis.uri(),
                        "coordkit.ids.a.floor",
                        "jdbc:h2:mem:doctor-floor",
                        "coordkit.ids.b.type",
                        "snowflake",
                        "coordkit.ids.b.worker-store",
                        redis.uri()))
                .exits(ExitCode.FAILED)
                .has("problem", "eviction", "[\"locks\"]", "\"remedy\":\"Set the policy to noeviction")
                .has("problem", "eviction", "ids.a", "issued twice")
                .has("warning", "eviction", "ids.b")
                .has("unchecked", "connection", "ids.a.floor")
                .has("warning", "appendonly");
        DoctorRun.of(Map.of("coordkit.locks.uri", redis.uri(), "coordkit.locks.eviction-allowed", "true"))
                .exits(ExitCode.DONE)
                .has("warning", "eviction");
    }

    @Test
    void restrictedUser_getsTheMissingRights(RedisServer redis) {
        DoctorRun.of(withRights(redis, RIGHTS.replace("&shop:*", "") + " -info"))
                .exits(ExitCode.DONE)
                .has("warning", "rights", "&shop:ck:*")
                .has("unchecked", "server", "+info");
        DoctorRun.of(withRights(redis, RIGHTS + " -@write"))
                .exits(ExitCode.FAILED)
                .has("problem", "rights", "+@write");
        DoctorRun.of(withRights(redis, RIGHTS.replace("~shop", "~other")))
                .exits(ExitCode.FAILED)
                .has("problem", "rights", "~shop:ck:*");
        DoctorRun.ofLocks("redis://shop:wr0ngSecret@" + redis.address())
                .exits(ExitCode.FAILED)
                .has("problem", "connection", "Correct the user")
                .hides("wr0ngSecret");
    }

    private static Map<String, String> withRights(RedisServer redis, String rights) {
        redis.command(("ACL SETUSER shop reset resetchannels on >s3cretWord " + rights).split(" +", -1));
        return Map.of(
                "coordkit.locks.uri", "redis://shop:s3cretWord@" + redis.address(), "coordkit.key-prefix", "shop");
    }

    @Test
    void redlock_checksEachNode_andWritesNoMarker(RedisServer first) {
        List<RedisServer> others = RedisServer.startSeveral(2);
        try {
            String two =
                    "redlock://" + others.stream().map(RedisServer::address).collect(Collectors.joining(","));
            DoctorRun good =
                    DoctorRun.ofLocks(two + "," + first.address(), "--strict").exits(ExitCode.DONE);
            assertThat(good.findings("ok", "node")).hasSize(3);
            assertThat(first.info("rdb_changes_since_last_save")).isEqualTo("0");

            others.get(0).command("HSET", "ckr:node", "max-ttl", "5000", "nodes", "3");
            first.command("CONFIG", "SET", "maxmemory", "100mb");
            first.command("CONFIG", "SET", "maxmemory-policy", "volatile-lru");
            others.get(1).kill9();
            DoctorRun.ofLocks(two + "," + first.address() + ",localhost:"
                            + others.get(0).port())
                    .exits(ExitCode.FAILED)
                    .has("problem", "nodes", "odd number")
                    .has("problem", "max-ttl", "5000 ms")
                    .has("problem", "node", "may evict votes")
                    .has("problem", "node", "the same server")
                    .has("problem", "connection", others.get(1).address());
        } finally {
            others.forEach(RedisServer::close);
        }
    }

    @Test
    @Tag("topology")
    void sentinels_needMinReplicasToWrite(RedisSentinels redis) {
        DoctorRun.ofLocks(redis.uri()).has("warning", "replicas", "min-replicas-to-write 1");

        redis.primary().command("CONFIG", "SET", "min-replicas-to-write", "1");
        DoctorRun.ofLocks(redis.uri()).has("ok", "replicas");
    }

    @Test
    @Tag("topology")
    void cluster_isCheckedOnEachPrimary(RedisCluster redis) {
        String coverage = "cluster-require-full-coverage";
        redis.servers().forEach(server -> server.command("CONFIG", "SET", coverage, "no"));
        assertThat(DoctorRun.ofLocks(redis.uri())
                        .exits(ExitCode.DONE)
                        .has("ok", coverage)
                        .findings("warning", coverage))
                .isEmpty();

        redis.masters().get(2).command("CONFIG", "SET", coverage, "yes");
        DoctorRun.ofLocks(redis.uri()).has("warning", coverage);

        redis.servers().forEach(server -> server.command("ACL", "SETUSER", "default", "-config"));
        DoctorRun.ofLocks(redis.uri()).has("unchecked", coverage);
    }

    @Test
    @Tag("soak")
    void wrongClock_isAWarning() {
        try (FakedClock clock = FakedClock.right();
                RedisServer redis = RedisServer.startUnder(clock)) {
            clock.set(Duration.ofHours(1));

            DoctorRun.ofLocks(redis.uri()).has("warning", "clock", "NTP");
        }
    }
}
