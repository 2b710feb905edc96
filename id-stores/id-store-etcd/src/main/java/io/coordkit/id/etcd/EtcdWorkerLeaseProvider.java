package io.coordkit.id.etcd;

import io.coordkit.config.Settings;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.spi.WorkerLeaseProvider;
import io.etcd.jetcd.Client;
import java.util.Optional;
import java.util.Set;

/**
 * Lets ID generators lease their worker IDs from etcd. A worker ID is a part of each snowflake ID, and
 * distinguishes the generators that run at the same time. This provider handles URIs that begin with {@code etcd://} or
 * {@code etcds://}.
 *
 * <p>It reads the settings {@code worker-ca}, {@code worker-keystore}, {@code worker-keystore-password},
 * {@code worker-user}, {@code worker-password}, {@code worker-password-file} and {@code worker-key-prefix}. Locks on
 * etcd have the same settings, but their names lack the prefix {@code worker-}. For example, {@code worker-user} means
 * here what {@code user} means for locks.
 */
class EtcdWorkerLeaseProvider implements WorkerLeaseProvider {

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends EtcdWorkerLeaseProvider {}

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
