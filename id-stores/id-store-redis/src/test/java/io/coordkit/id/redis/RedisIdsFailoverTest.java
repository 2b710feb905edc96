package io.coordkit.id.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerWindow;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.RedisCluster;
import io.coordkit.testkit.server.RedisEndpoint;
import io.coordkit.testkit.server.RedisSentinels;
import io.coordkit.testkit.server.RedisServer;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Ranges and worker IDs continue after planned failovers, and a lost write repeats no ID. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("extended")
class RedisIdsFailoverTest {

    @Test
    void demotedPrimaryBehindOneAddress_isLeft() {
        try (RedisEndpoint redis = RedisEndpoint.start()) {
            idsContinue(redis.uri(), redis.primary(), old -> redis.failOver());
        }
    }

    @Test
    void promotedReplicaThatLacksALease_leasesItsWorkerIdAfterAWindow() {
        Duration window = Duration.ofSeconds(2);
        Duration maxWait = Duration.ofMinutes(1);
        try (RedisEndpoint redis = RedisEndpoint.start();
                WorkerLeaseSource workers = Patiently.open(() -> RedisIds.workers(redis.uri()))) {
            RedisServer old = redis.primary();
            Patiently.await(
                    "the replica follows, and its start no longer delays IDs",
                    maxWait,
                    () -> old.info("slave0").contains("state=online")
                            && Long.parseLong(old.info("uptime_in_seconds")) > 5);
            workers.acquire("order", 1, window).release(Instant.EPOCH);
            old.command("HSET", RedisIdStores.WORKERS, "0", " 0"); // released long ago
            WorkerWindow lost = workers.acquire("order", 1, window).window();
            assertThat(lost.from()).isBefore(lost.until());

            redis.failOver().command("HSET", RedisIdStores.WORKERS, "0", " 0");

            try (WorkerLeaseSource next = Patiently.open(() -> RedisIds.workers(redis.uri()))) {
                WorkerWindow first = next.acquire("order", 1, window).window();
                assertThat(first.from()).isAfter(first.until());
            }
        }
    }

    @Test
    void sentinelFailover_isFollowed() {
        try (RedisSentinels redis = RedisSentinels.start()) {
            idsContinue(redis.uri(), redis.primary(), old -> {
                Patiently.await(
                        "the replicas have the worker number",
                        Duration.ofMinutes(1),
                        () -> redis.replicas().stream()
                                .allMatch(replica ->
                                        RedisIdStores.workerAt(replica).equals(RedisIdStores.workerAt(old))));
                return redis.failOver();
            });
        }
    }

    @Test
    void clusterFailover_isFollowed_andEveryPrimaryIsCheckedForEviction() {
        try (RedisCluster redis = RedisCluster.start()) {
            for (RedisServer primary : redis.masters()) {
                primary.command("CONFIG", "SET", "maxmemory", "100mb");
                primary.command("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
                assertThatThrownBy(() -> new RedisIdStores(redis.uri(), Map.of()))
                        .isInstanceOf(ConfigurationException.class)
                        .hasMessageContaining("allkeys-lru");
                primary.command("CONFIG", "SET", "maxmemory-policy", "noeviction");
            }
            idsContinue(redis.uri(), redis.masterOf(RedisIdStores.WORKERS), redis::failOver);
        }
    }

    private static void idsContinue(String uri, RedisServer first, UnaryOperator<RedisServer> failOver) {
        try (RedisIdStores stores = new RedisIdStores(uri, Map.of())) {
            RedisServer primary = first;
            stores.awaitUseOf(primary);
            for (int round = 0; round < TestSize.of(1, 2); round++) { // a cluster allows no more within a minute
                primary = failOver.apply(primary);
                stores.awaitUseOf(primary);
            }
        }
    }
}
