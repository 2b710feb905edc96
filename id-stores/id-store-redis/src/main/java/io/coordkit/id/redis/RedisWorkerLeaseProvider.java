package io.coordkit.id.redis;

import io.coordkit.config.Settings;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.spi.WorkerLeaseProvider;
import io.coordkit.redis.internal.RedisClients;
import java.util.Optional;
import java.util.Set;

/**
 * Opens stores of worker numbers for URIs that begin with {@code redis://} or {@code rediss://}. The setting
 * {@code worker-client} is the name of the client library, {@code redisson} or {@code lettuce}.
 */
public final class RedisWorkerLeaseProvider implements WorkerLeaseProvider {

    /** Called by {@link java.util.ServiceLoader}. */
    public RedisWorkerLeaseProvider() {}

    @Override
    public Set<String> schemes() {
        return Set.of("redis", "rediss");
    }

    @Override
    public WorkerLeaseSource open(String uri, Settings settings) {
        return RedisIds.workers(uri, settings.text("worker-client"));
    }

    @Override
    public Optional<WorkerLeaseSource> using(Object client, Settings settings) {
        return RedisClients.using(client).map(RedisIds::workersOver);
    }
}
