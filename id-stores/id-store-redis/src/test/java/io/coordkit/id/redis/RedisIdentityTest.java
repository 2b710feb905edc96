package io.coordkit.id.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLease;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerLeases;
import io.coordkit.id.WorkerWindow;
import io.coordkit.id.spi.WorkerRecord;
import io.coordkit.id.spi.WorkerRecords;
import io.coordkit.id.sql.SqlRangeAllocator;
import io.coordkit.id.sql.SqlRangeOptions;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisConnection.ScriptForm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.Properties;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Scripts get an imitated answer to {@code INFO}. At first it is like that of ElastiCache Serverless. */
class RedisIdentityTest {
    private static final Duration WINDOW = Duration.ofMinutes(10);

    private final String tag = "hidden-" + UUID.randomUUID();
    private final RedisConnection real =
            Patiently.open(() -> RedisIdOpener.open(Servers.shared().redis().uri(), Settings.NONE, ""));
    private volatile String info = "redis_version:7.1 run_id:0 uptime_in_seconds:9999 role:master";

    @AfterEach
    void close() {
        real.close();
    }

    private RedisConnection imitation() {
        Class<?>[] type = {RedisConnection.class};
        return (RedisConnection) Proxy.newProxyInstance(type[0].getClassLoader(), type, (proxy, method, arguments) -> {
            if (method.getName().equals("eval")) {
                // No server knows this digest, so the client sends the text.
                arguments[1] = arguments[0] == ScriptForm.DIGEST
                        ? "0".repeat(40)
                        : arguments[1]
                                .toString()
                                .replaceAll("redis.p?call\\('INFO'[^)]*\\)", "[[" + info.replace(' ', '\n') + "]]");
            }
            return method.invoke(real, arguments);
        });
    }

    @Test
    void ranges_areRejectedAtTheStart() {
        String url = "jdbc:h2:mem:" + tag + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0";
        try (RangeAllocator floor = SqlRangeAllocator.connect(url, new Properties(), SqlRangeOptions.DEFAULTS)) {
            assertThatThrownBy(() -> RedisRanges.over(imitation(), floor, new RedisRangeOptions(10, 100), () -> {})
                            .allocate(tag))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("ElastiCache Serverless", "floor");
        }
    }

    @Test
    void everyNewOwnerOfAWorkerId_waitsForAWindow_andThenRenewsWithoutAPause() {
        Servers.shared().redis().command("HSET", "ck:ids:{" + tag + "}:w", "0", " 0");
        WorkerLeaseSource workers = WorkerLeases.on(RedisWorkers.over(imitation(), () -> {}));

        WorkerLease lease = workers.acquire(tag, 1, WINDOW);

        WorkerWindow first = lease.window();
        assertThat(first.from()).isAfter(first.until());
        assertThat(lease.renew().from()).isEqualTo(first.from());
    }

    @Test
    void writeAfterAReadOnTheOldPrimary_isRefused() {
        info = "master_replid:a";
        WorkerRecords records = RedisWorkers.over(imitation(), () -> {});
        Instant readAt = records.readAll(tag, WINDOW).now();

        info = "master_replid:b";

        assertThat(records.replace(tag, 0, null, new WorkerRecord("slow", readAt.plus(WINDOW)), readAt, WINDOW))
                .isFalse();
    }
}
