package io.coordkit.id.etcd;

import io.coordkit.config.Settings;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.spi.RangeAllocatorProvider;
import io.etcd.jetcd.Client;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * Opens range allocators for URIs that begin with {@code etcd://} or {@code etcds://}. Settings: {@code step} is the
 * least number of ids per range, default 1000. {@code ca} is a PEM file of trusted certificates.
 */
public final class EtcdRangeProvider implements RangeAllocatorProvider {
    private static final int DEFAULT_STEP = 1000;

    /** Called by {@link java.util.ServiceLoader}. */
    public EtcdRangeProvider() {}

    @Override
    public Set<String> schemes() {
        return Set.of("etcd", "etcds");
    }

    @Override
    public RangeAllocator open(String uri, Settings settings) {
        int step = settings.integer("step").orElse(DEFAULT_STEP);
        Client client = EtcdConnection.open(uri, settings.text("ca").map(Path::of));
        try {
            EtcdLogin.check(uri, client);
            return EtcdIds.ranges(client, step, client::close);
        } catch (RuntimeException e) {
            client.close();
            throw e;
        }
    }

    @Override
    public Optional<RangeAllocator> using(Object client, Settings settings) {
        return client instanceof Client etcd
                ? Optional.of(EtcdIds.ranges(etcd, settings.integer("step").orElse(DEFAULT_STEP)))
                : Optional.empty();
    }
}
