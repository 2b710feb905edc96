package io.coordkit.txn.internal;

import io.coordkit.config.Settings;
import io.coordkit.txn.spi.BranchEndpoint;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Connects coordinators to participants by URI. Coordkit finds the providers through {@link java.util.ServiceLoader},
 * and chooses one by the scheme of the URI.
 */
public interface BranchEndpointProvider {

    /** Returns the supported URI schemes in lower case, for example {@code grpc}. */
    Set<String> schemes();

    /**
     * Returns an endpoint for the participant at that URI. The endpoint does not connect yet, because a participant may
     * be down when its coordinator starts.
     *
     * @param settings the coordinator's settings for endpoints, such as those below {@code coordkit.tcc.endpoints}; the
     *     same for all endpoints
     * @param callTimeout how long the coordinator waits for the answer to a call
     * @throws io.coordkit.ConfigurationException if the URI or a setting is malformed
     */
    BranchEndpoint open(URI uri, Settings settings, Duration callTimeout);

    /**
     * Returns an endpoint that uses a client object of the application, and does not close it. Empty if this module
     * does not know the type of the object. The settings are the same as for {@code open}.
     */
    default Optional<BranchEndpoint> using(Object client, Settings settings, Duration callTimeout) {
        return Optional.empty();
    }
}
