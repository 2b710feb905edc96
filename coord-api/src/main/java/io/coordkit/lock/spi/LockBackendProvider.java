package io.coordkit.lock.spi;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.Set;

/** Opens backends by URI. Clients find providers by the URI scheme, through {@link java.util.ServiceLoader}. */
public interface LockBackendProvider {

    /** The supported schemes in lower case, for example {@code redis} and {@code rediss}. */
    Set<String> schemes();

    /**
     * Connects to the store, and checks that it can give the backend's guarantees.
     *
     * @throws ConfigurationException if the URI or a setting is malformed
     * @throws io.coordkit.BackendUnreachableException if the store does not answer
     */
    LockBackend open(URI uri, Settings settings);

    /**
     * Parses the address, and calls {@link #open(URI, Settings)}. Override this method only if the store has addresses
     * that are not valid URIs.
     */
    default LockBackend open(String uri, Settings settings) {
        URI parsed;
        try {
            parsed = new URI(uri);
        } catch (URISyntaxException e) { // e.getMessage() contains the URI, which may include a password
            throw new ConfigurationException("Lock URI is malformed: " + e.getReason() + " at index " + e.getIndex());
        }
        return open(parsed, settings);
    }

    /**
     * Returns a backend that uses a client object of the application, and does not close it. Empty if this module does
     * not know the type of the object. The settings are the same as for {@code open}.
     */
    default Optional<LockBackend> using(Object client, Settings settings) {
        return Optional.empty();
    }
}
