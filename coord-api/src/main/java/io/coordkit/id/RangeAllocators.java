package io.coordkit.id;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.StoreUri;
import io.coordkit.id.spi.RangeAllocatorProvider;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.classpath.VersionConflict;
import java.util.Optional;

/**
 * Opens a {@link RangeAllocator} by the URI of its store, for example {@code jdbc:mysql://localhost/ids}. A range
 * allocator reserves ranges of IDs in a store.
 */
public final class RangeAllocators {
    private static final String MODULES = "id-store-sql, id-store-redis and id-store-etcd";

    private RangeAllocators() {}

    /**
     * Opens the allocator for a store.
     *
     * @param uri for example {@code jdbc:mysql://localhost/ids}, or {@code app:} and the name of a client object in the
     *     settings
     * @param settings the generator's settings, which include those of the store
     * @throws ConfigurationException if no module on the class path supports the URI scheme, a setting is malformed, or
     *     the store is unsuitable
     * @throws IllegalArgumentException if a setting is out of range
     * @throws io.coordkit.BackendUnreachableException if the store does not answer
     */
    public static RangeAllocator open(String uri, Settings settings) {
        PartContext context = settings.context().orNamed("ids");
        RangeAllocator opened = connect(uri, settings.withContext(context));
        context.usesStore(uri, settings, "");
        return opened;
    }

    private static RangeAllocator connect(String uri, Settings settings) {
        Optional<Object> client = settings.client(uri);
        if (client.isPresent()) {
            return StoreUri.using(
                    client.get(),
                    "id store",
                    RangeAllocatorProvider.class,
                    RangeAllocatorProvider::schemes,
                    provider -> provider.using(client.get(), settings),
                    MODULES);
        }
        StoreUri<RangeAllocatorProvider> store = StoreUri.of(
                "URI of the id store",
                uri,
                RangeAllocatorProvider.class,
                RangeAllocatorProvider::schemes,
                "jdbc:mysql://localhost/ids",
                MODULES);
        return VersionConflict.explaining(() -> store.provider().open(store.text(), settings));
    }
}
