package io.coordkit.txn.grpc;

import com.google.protobuf.ByteString;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.internal.MessageHeaders;
import io.coordkit.outbox.internal.RemoteDestination;
import io.coordkit.outbox.spi.DestinationProvider;
import io.coordkit.txn.grpc.v1.Delivery;
import io.coordkit.txn.grpc.v1.DeliveryAck;
import io.coordkit.txn.grpc.v1.MessageDestinationGrpc;
import io.grpc.BindableService;
import io.grpc.Channel;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Lets an outbox deliver messages to other processes, by the gRPC service {@code coordkit.txn.v1.MessageDestination}. It
 * can share its server with the other services of this module.
 *
 * <p><b>Promised:</b> a message counts as delivered only if the answer repeats its ID. After any other answer or none,
 * the outbox retries it. Lost connections are replaced as for {@link GrpcParticipants}.
 *
 * <p><b>Not promised:</b> encryption. Configure it on the channel and the server.
 *
 * <p>All returned objects are thread-safe.
 */
public final class GrpcMessages {
    private GrpcMessages() {}

    /**
     * Returns a destination that delivers messages through this channel. A delivery may take as long as its outbox
     * waits, and at least 5 s. The caller closes the channel.
     */
    public static Destination destination(Channel channel, Access access) {
        return destination(ServiceChannel.given(channel, access, GrpcParticipants.DEFAULT_LIMIT));
    }

    /** As {@link #destination(Channel, Access)}, with a fixed timeout of 10 ms to 10 minutes. */
    public static Destination destination(Channel channel, Access access, Duration callTimeout) {
        return destination(ServiceChannel.given(channel, access, GrpcParticipants.checked(callTimeout)));
    }

    static DestinationProvider.Remote destination(ServiceChannel link) {
        return new RemoteDestination(message -> send(link, message), link::close);
    }

    private static CompletionStage<DeliveryAck> send(ServiceChannel link, Message message) {
        Delivery request = Delivery.newBuilder()
                .setDestination(message.destination())
                .setId(message.id())
                .setKey(message.key().orElse(""))
                .setContent(ByteString.copyFrom(message.bytes()))
                .setAttempt(message.attempt())
                .build();
        return link.call(
                MessageDestinationGrpc.getDeliverMethod(),
                request,
                RemoteDestination.trace(message),
                ack -> ack.getId().equals(message.id()),
                ack -> ack,
                failure -> Optional.empty(),
                OptionalHeaders.sending(OptionalHeaders.OF_MESSAGE, MessageHeaders.encode(message.headers())));
    }

    /**
     * Returns the gRPC service for these destinations. Add it to a server. A message is acknowledged when its destination
     * has returned. It can arrive several times, so use an {@link io.coordkit.outbox.Inbox}. Each destination gets up to 32
     * messages at the same time, and more while calls hang.
     *
     * @param destinations the destinations by the name that senders use
     */
    public static BindableService service(Map<String, ? extends Destination> destinations, Access access) {
        GeneratedCode.load();
        return SecretHeader.before(
                TraceHeaders.before(OptionalHeaders.before(new DestinationService(destinations))), access);
    }
}
