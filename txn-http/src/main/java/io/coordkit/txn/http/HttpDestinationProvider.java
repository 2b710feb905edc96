package io.coordkit.txn.http;

import io.coordkit.config.Settings;
import io.coordkit.internal.admission.CallLimit;
import io.coordkit.outbox.spi.DestinationProvider;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Delivers messages over HTTP. See {@link HttpEndpoints} for the URLs, the settings and the promises. */
class HttpDestinationProvider implements DestinationProvider {

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends HttpDestinationProvider {}

    @Override
    public Set<String> schemes() {
        return new HttpEndpointProvider().schemes();
    }

    @Override
    public DestinationProvider.Remote open(URI uri, Settings settings, Duration callTimeout) {
        return HttpEndpoints.destination(HttpEndpoints.sender(uri, settings, CallLimit.atLeast(callTimeout)));
    }

    @Override
    public Optional<DestinationProvider.Remote> using(Object client, Settings settings, Duration callTimeout) {
        return HttpEndpointProvider.noAddress("destination", client, settings);
    }
}
