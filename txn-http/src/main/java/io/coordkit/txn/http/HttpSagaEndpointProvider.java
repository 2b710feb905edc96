package io.coordkit.txn.http;

import io.coordkit.config.Settings;
import io.coordkit.internal.admission.CallLimit;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.internal.SagaEndpointProvider;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Connects sagas to participants over HTTP. See {@link HttpEndpoints} for the URLs, the settings and the promises. */
class HttpSagaEndpointProvider implements SagaEndpointProvider {

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends HttpSagaEndpointProvider {}

    @Override
    public Set<String> schemes() {
        return new HttpEndpointProvider().schemes();
    }

    @Override
    public SagaEndpoint openForSagas(URI uri, Settings settings, Duration callTimeout) {
        return new RemoteSagaParticipant(HttpEndpoints.sender(uri, settings, CallLimit.atLeast(callTimeout)));
    }

    @Override
    public Optional<SagaEndpoint> usingForSagas(Object client, Settings settings, Duration callTimeout) {
        return HttpEndpointProvider.noAddress("participant", client, settings);
    }
}
