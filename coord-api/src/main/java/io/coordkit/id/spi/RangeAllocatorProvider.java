package io.coordkit.id.spi;

import io.coordkit.config.Settings;
import io.coordkit.id.RangeAllocator;
import java.util.Optional;
import java.util.Set;

/**
 * Opens range allocators by the URI of their store. A range allocator reserves ranges of IDs in a store.
 * {@link java.util.ServiceLoader} finds the providers.
 */
public interface RangeAllocatorProvider {

    /** The supported URI schemes, for example {@code jdbc}. */
    Set<String> schemes();

    /**
     * Connects to the store, and returns an allocator that closes this connection itself.
     *
     * @param uri the value of the setting {@code store}; its scheme is one of {@link #schemes}
     * @param settings the generator's settings, which include those of the store
     * @throws io.coordkit.ConfigurationException if the URI or a setting is missing or malformed, or the store is
     *     unsuitable
     * @throws IllegalArgumentException if a setting is out of range
     * @throws io.coordkit.BackendUnreachableException if the store does not answer
     */
    RangeAllocator open(String uri, Settings settings);

    /**
     * Returns an allocator that uses a client object of the application, and does not close it. Empty if this module
     * does not know the type of the object. The settings are the same as for {@code open}.
     */
    default Optional<RangeAllocator> using(Object client, Settings settings) {
        return Optional.empty();
    }
}
