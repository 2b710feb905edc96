package io.coordkit.txn.grpc;

import io.coordkit.config.Settings;
import io.coordkit.internal.admission.CallLimit;
import io.coordkit.outbox.spi.DestinationProvider;
import io.grpc.Channel;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Delivers messages by gRPC. See {@link GrpcEndpointProvider} for the URIs and the settings. */
class GrpcDestinationProvider implements DestinationProvider {

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends GrpcDestinationProvider {}

    @Override
    public Set<String> schemes() {
        return new GrpcEndpointProvider().schemes();
    }

    @Override
    public DestinationProvider.Remote open(URI uri, Settings settings, Duration callTimeout) {
        return GrpcMessages.destination(ServiceChannel.open(uri, settings, CallLimit.atLeast(callTimeout)));
    }

    @Override
    public Optional<DestinationProvider.Remote> using(Object client, Settings settings, Duration callTimeout) {
        return client instanceof Channel channel
                ? Optional.of(GrpcMessages.destination(ServiceChannel.given(
                        channel, GrpcEndpointProvider.access(settings), CallLimit.atLeast(callTimeout))))
                : Optional.empty();
    }
}
