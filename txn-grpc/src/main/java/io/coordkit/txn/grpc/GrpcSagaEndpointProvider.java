package io.coordkit.txn.grpc;

import io.coordkit.config.Settings;
import io.coordkit.internal.admission.CallLimit;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.internal.SagaEndpointProvider;
import io.grpc.Channel;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Connects sagas to participants by gRPC. See {@link GrpcEndpointProvider} for the URIs and the settings. */
class GrpcSagaEndpointProvider implements SagaEndpointProvider {

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends GrpcSagaEndpointProvider {}

    @Override
    public Set<String> schemes() {
        return new GrpcEndpointProvider().schemes();
    }

    @Override
    public SagaEndpoint openForSagas(URI uri, Settings settings, Duration callTimeout) {
        return new GrpcSagaEndpoint(ServiceChannel.open(uri, settings, CallLimit.atLeast(callTimeout)));
    }

    @Override
    public Optional<SagaEndpoint> usingForSagas(Object client, Settings settings, Duration callTimeout) {
        return client instanceof Channel channel
                ? Optional.of(new GrpcSagaEndpoint(ServiceChannel.given(
                        channel, GrpcEndpointProvider.access(settings), CallLimit.atLeast(callTimeout))))
                : Optional.empty();
    }
}
