package io.coordkit.id.spi;

import io.coordkit.config.Settings;
import io.coordkit.id.WorkerLeaseSource;
import java.util.Optional;
import java.util.Set;

/**
 * Connects to the store at a URI, so that ID generators can lease their worker IDs from it. A worker ID is a
 * part of each snowflake ID, and distinguishes the generators that run at the same time.
 * {@link java.util.ServiceLoader} finds the providers.
 */
public interface WorkerLeaseProvider {

    /** The supported URI schemes in lower case, for example {@code redis} and {@code rediss}. */
    Set<String> schemes();

    /**
     * Connects to the store, and returns a source of worker IDs. Checks first that the store is set up safely.
     *
     * @param uri the URI as text, because JDBC URLs are not valid URIs. Keep it out of logs and exceptions, because it
     *     may include a password
     * @throws io.coordkit.ConfigurationException if the URI or a setting is malformed
     * @throws io.coordkit.BackendUnreachableException if the store does not answer
     */
    WorkerLeaseSource open(String uri, Settings settings);

    /**
     * Returns a source that uses a client object of the application, and does not close it. Empty if this module does
     * not know the type of the object. The settings are the same as for {@code open}.
     */
    default Optional<WorkerLeaseSource> using(Object client, Settings settings) {
        return Optional.empty();
    }
}
