package io.coordkit.lock.etcd;

import io.coordkit.config.Settings;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.LockBackendProvider;
import io.etcd.jetcd.Client;
import java.net.URI;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;

/**
 * Connects lock clients to etcd. This provider handles URIs that begin with {@code etcd} or {@code etcds}.
 * {@link EtcdLocks} describes the settings.
 */
class EtcdLockProvider implements LockBackendProvider {

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends EtcdLockProvider {}

    @Override
    public Set<String> schemes() {
        return Set.of("etcd", "etcds");
    }

    @Override
    public LockBackend open(URI uri, Settings settings) {
        return EtcdLockBackend.connect(uri.toString(), settings);
    }

    @Override
    public Optional<LockBackend> using(Object client, Settings settings) {
        return client instanceof Client etcd
                ? Optional.of(EtcdLockBackend.over(
                        etcd, EtcdLayout.of(settings), () -> {}, System::nanoTime, InstantSource.system()))
                : Optional.empty();
    }
}
