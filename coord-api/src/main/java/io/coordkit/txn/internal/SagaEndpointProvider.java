package io.coordkit.txn.internal;

import io.coordkit.config.Settings;
import io.coordkit.saga.spi.SagaEndpoint;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Connects sagas to participants by URI. Coordkit finds the providers through {@link java.util.ServiceLoader}, and
 * chooses one by the scheme of the URI.
 */
public interface SagaEndpointProvider {

    /** Returns the supported URI schemes in lower case, for example {@code grpc}. */
    Set<String> schemes();

    /**
     * Returns an endpoint for the participant at that URI. The endpoint does not connect yet.
     *
     * @param settings the settings for all endpoints, with the same keys as below {@code coordkit.tcc.endpoints}
     * @param callTimeout how long the saga waits for the answer to a call
     * @throws io.coordkit.ConfigurationException if the URI or a setting is malformed
     */
    SagaEndpoint openForSagas(URI uri, Settings settings, Duration callTimeout);

    /**
     * Returns an endpoint that uses a client object of the application, and does not close it. Empty if this module does
     * not know the type of the object.
     */
    default Optional<SagaEndpoint> usingForSagas(Object client, Settings settings, Duration callTimeout) {
        return Optional.empty();
    }
}
