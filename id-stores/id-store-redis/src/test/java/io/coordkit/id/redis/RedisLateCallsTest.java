package io.coordkit.id.redis;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.id.IdRange;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLease;
import io.coordkit.id.WorkerLeases;
import io.coordkit.id.WorkerWindow;
import io.coordkit.id.spi.WorkerRecord;
import io.coordkit.id.spi.WorkerRecords;
import io.coordkit.id.sql.SqlRangeAllocator;
import io.coordkit.id.sql.SqlRangeOptions;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The network can deliver a call late, and a second time. */
class RedisLateCallsTest {
    private static final Duration WINDOW = ofSeconds(60);

    private final String tag = "late-" + UUID.randomUUID();
    private final RedisConnection redis =
            Patiently.open(() -> RedisIdOpener.open(Servers.shared().redis().uri(), Settings.NONE, ""));

    @AfterEach
    void close() {
        redis.close();
    }

    @Test
    void copiesOfAllEarlierCalls_repeatNoId() throws Exception {
        List<Callable<Object>> calls = new ArrayList<>();
        String url = "jdbc:h2:mem:" + tag + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0";
        try (RangeAllocator floor =
                SqlRangeAllocator.connect(url, new Properties(), SqlRangeOptions.DEFAULTS.withStep(1))) {
            RangeAllocator ranges = RedisRanges.over(recording(calls), floor, new RedisRangeOptions(10, 100), () -> {});
            long nextFree = 0;
            for (int round = 0; round < 12; round++) {
                IdRange range = ranges.allocate(tag);
                assertThat(range.from()).isGreaterThanOrEqualTo(nextFree);
                nextFree = range.to();
                if (round % 2 == 0 && ranges.giveBack(tag, new IdRange(nextFree - 1, nextFree))) {
                    nextFree--;
                }
                // In every third round no copy takes IDs, so that the other copies meet the state that they left.
                for (int i = calls.size() - 1; i >= (round % 3 == 0 ? calls.size() - 1 : 0); i--) {
                    ((CompletionStage<?>) calls.get(i).call())
                            .exceptionally(unknownDigest -> null)
                            .toCompletableFuture()
                            .join();
                }
            }
        }
    }

    /** Another generator may have used the number since the read, and Redis may have evicted its record. */
    @Test
    void firstRecordThatArrivesAfterItsWindow_isRefused() {
        RedisWorkers workers = RedisWorkers.over(redis, () -> {});
        Instant longAgo = workers.readAll(tag, WINDOW).now().minus(WINDOW.multipliedBy(2));
        WorkerRecord late = new WorkerRecord("slow", longAgo.plus(WINDOW));
        assertThat(workers.replace(tag, 0, null, late, longAgo, WINDOW)).isFalse();
        assertThat(workers.readAll(tag, WINDOW).entries()).isEmpty();
    }

    @Test
    void firstRecordThatArrivesAfterAnEviction_repeatsNoTimeOfTheEvictedOwner() {
        List<WorkerWindow> evicted = new ArrayList<>();
        Class<?>[] type = {WorkerRecords.class};
        WorkerRecords records = RedisWorkers.over(redis, () -> {});
        Duration window = ofSeconds(2);
        Patiently.await(
                "the start of Redis no longer delays ids",
                WINDOW,
                () -> Long.parseLong(Servers.shared().redis().info("uptime_in_seconds")) > 4);
        WorkerRecords delayed =
                (WorkerRecords) Proxy.newProxyInstance(type[0].getClassLoader(), type, (proxy, method, arguments) -> {
                    if (method.getName().equals("replace") && evicted.isEmpty()) {
                        Instant readAt = (Instant) arguments[4];
                        WorkerLease other = WorkerLeases.on(records).acquire(tag, 1, window);
                        Patiently.await(
                                "a later renewal",
                                WINDOW,
                                () -> other.renew().storeNow().isAfter(readAt.plusMillis(20)));
                        evicted.add(other.window());
                        Servers.shared().redis().command("DEL", "ck:ids:{" + tag + "}:w");
                    }
                    return method.invoke(records, arguments);
                });
        WorkerLease slow = WorkerLeases.on(delayed).acquire(tag, 1, window);
        assertThat(slow.renew().from()).isAfter(evicted.get(0).until());
    }

    private RedisConnection recording(List<Callable<Object>> calls) {
        Class<?>[] type = {RedisConnection.class};
        return (RedisConnection) Proxy.newProxyInstance(type[0].getClassLoader(), type, (proxy, method, arguments) -> {
            if (method.getName().equals("eval")) {
                calls.add(() -> method.invoke(redis, arguments));
            }
            return method.invoke(redis, arguments);
        });
    }
}
