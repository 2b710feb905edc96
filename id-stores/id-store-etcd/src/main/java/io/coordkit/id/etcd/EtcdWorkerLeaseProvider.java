package io.coordkit.id.etcd;

import io.coordkit.config.Settings;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.spi.WorkerLeaseProvider;
import io.etcd.jetcd.Client;
import java.util.Optional;
import java.util.Set;

/**
 * Opens stores of worker numbers for URIs that begin with {@code etcd://} or {@code etcds://}. The settings
 * {@code worker-ca}, {@code worker-keystore}, {@code worker-keystore-password}, {@code worker-user},
 * {@code worker-password}, {@code worker-password-file} and {@code worker-key-prefix} mean the same as those without
 * {@code worker-} for locks on etcd.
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
        return EtcdIdOpener.workers(uri, settings);
    }

    @Override
    public Optional<WorkerLeaseSource> using(Object client, Settings settings) {
        return client instanceof Client etcd
                ? Optional.of(EtcdIdOpener.workers(etcd, settings, () -> {}))
                : Optional.empty();
    }
}
