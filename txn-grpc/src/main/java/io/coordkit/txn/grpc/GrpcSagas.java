package io.coordkit.txn.grpc;

import io.coordkit.saga.spi.SagaEndpoint;
import io.grpc.BindableService;
import io.grpc.Channel;
import java.time.Duration;
import java.util.Map;

/**
 * Lets sagas call participants in other processes, by the gRPC service {@code coordkit.txn.v1.SagaParticipant}. It can
 * share its server with the other services of this module.
 *
 * <p><b>Promised:</b> a reply is "done" or a refusal only if the participant itself said so. After any other answer or
 * none, the saga retries the call. Lost connections are replaced as for {@link GrpcParticipants}.
 *
 * <p><b>Not promised:</b> encryption. Configure it on the channel and the server. A client with {@link Access} to the
 * service can run and compensate any step.
 *
 * <p>All returned objects are thread-safe.
 */
public final class GrpcSagas {
    private GrpcSagas() {}

    /**
     * Returns an endpoint that calls participants through this channel. A call may take as long as its saga waits, and
     * at least 5 s. The caller closes the channel.
     */
    public static SagaEndpoint endpoint(Channel channel, Access access) {
        return new GrpcSagaEndpoint(ServiceChannel.given(channel, access, GrpcParticipants.DEFAULT_LIMIT));
    }

    /** As {@link #endpoint(Channel, Access)}, with a fixed timeout of 10 ms to 10 minutes. */
    public static SagaEndpoint endpoint(Channel channel, Access access, Duration callTimeout) {
        return new GrpcSagaEndpoint(ServiceChannel.given(channel, access, GrpcParticipants.checked(callTimeout)));
    }

    /**
     * Returns the gRPC service for these participants. Add it to a server. The caller closes the participants.
     *
     * @param participants the participants by name
     */
    public static BindableService service(Map<String, ? extends SagaEndpoint> participants, Access access) {
        GeneratedCode.load();
        return SecretHeader.before(TraceHeaders.before(OptionalHeaders.before(new SagaService(participants))), access);
    }
}
