package io.coordkit.id.etcd;

import io.coordkit.config.Settings;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.spi.RangeAllocatorProvider;
import io.etcd.jetcd.Client;
import java.util.Optional;
import java.util.Set;

/**
 * Opens allocators that reserve ranges of IDs in etcd. This provider handles URIs that begin with {@code etcd://} or
 * {@code etcds://}. Settings: {@code step} is the least number of IDs per range, default 1000. The settings {@code ca},
 * {@code keystore}, {@code keystore-password}, {@code user}, {@code password}, {@code password-file} and
 * {@code key-prefix} mean the same as for locks on etcd.
 */
class EtcdRangeProvider implements RangeAllocatorProvider {

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends EtcdRangeProvider {}

    @Override
    public Set<String> schemes() {
        return Set.of("etcd", "etcds");
    }

    @Override
    public RangeAllocator open(String uri, Settings settings) {
        return EtcdIdOpener.ranges(uri, settings);
    }

    @Override
    public Optional<RangeAllocator> using(Object client, Settings settings) {
        return client instanceof Client etcd
                ? Optional.of(EtcdIdOpener.ranges(etcd, settings, () -> {}))
                : Optional.empty();
    }
}
