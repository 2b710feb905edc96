package io.coordkit.id.etcd;

import io.coordkit.config.Settings;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.spi.WorkerLeaseProvider;
import io.etcd.jetcd.Client;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * Opens stores of worker numbers for URIs that begin with {@code etcd://} or {@code etcds://}. The setting
 * {@code worker-ca} names a PEM file of trusted certificates.
 */
public final class EtcdWorkerLeaseProvider implements WorkerLeaseProvider {

    /** Called by {@link java.util.ServiceLoader}. */
    public EtcdWorkerLeaseProvider() {}

    @Override
    public Set<String> schemes() {
        return Set.of("etcd", "etcds");
    }

    @Override
    public WorkerLeaseSource open(String uri, Settings settings) {
        return EtcdIds.workers(uri, settings.text("worker-ca").map(Path::of));
    }

    @Override
    public Optional<WorkerLeaseSource> using(Object client, Settings settings) {
        return client instanceof Client etcd ? Optional.of(EtcdIds.workers(etcd)) : Optional.empty();
    }
}
