package io.coordkit.id.snowflake;

import io.coordkit.config.Settings;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerLeases;
import io.coordkit.id.spi.WorkerLeaseProvider;
import io.coordkit.id.spi.WorkerRecords;
import io.coordkit.testkit.id.MemoryWorkers;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Provides an empty store for each {@code test-workers:} URI. */
public final class TestWorkerStore implements WorkerLeaseProvider {
    @Override
    public Set<String> schemes() {
        return Set.of("test-workers");
    }

    @Override
    public WorkerLeaseSource open(String uri, Settings settings) {
        settings.text("worker-user");
        return WorkerLeases.on(new MemoryWorkers(InstantSource.system()));
    }

    /** A client is a supplier of connections. */
    @Override
    public Optional<WorkerLeaseSource> using(Object client, Settings settings) {
        settings.text("worker-user");
        return client instanceof Supplier<?> connections
                ? Optional.of(WorkerLeases.on((WorkerRecords) connections.get()))
                : Optional.empty();
    }
}
