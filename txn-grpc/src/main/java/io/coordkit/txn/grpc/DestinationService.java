package io.coordkit.txn.grpc;

import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.internal.MessageHeaders;
import io.coordkit.outbox.internal.ServedDestinations;
import io.coordkit.txn.grpc.v1.Delivery;
import io.coordkit.txn.grpc.v1.DeliveryAck;
import io.coordkit.txn.grpc.v1.MessageDestinationGrpc;
import io.coordkit.txn.spi.BranchReply;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Map;

/** The gRPC service that passes each message to the destination that it names. Never blocks. Thread-safe. */
final class DestinationService extends MessageDestinationGrpc.MessageDestinationImplBase {
    private final ServerReplies replies = new ServerReplies("destination", "Its sender repeats it");
    private final ServedDestinations destinations;

    DestinationService(Map<String, ? extends Destination> destinations) {
        this.destinations = new ServedDestinations(destinations);
    }

    @Override
    public void deliver(Delivery request, StreamObserver<DeliveryAck> answer) {
        Message message;
        try {
            String key = request.getKey().isEmpty() ? null : request.getKey();
            message = Message.of(
                            request.getId(),
                            request.getDestination(),
                            key,
                            request.getContent().toByteArray())
                    .withHeaders(MessageHeaders.decode(OptionalHeaders.received(OptionalHeaders.OF_MESSAGE)))
                    .withAttempt(request.getAttempt())
                    .withTraceparent(TraceHeaders.ofClient());
        } catch (IllegalArgumentException e) {
            answer.onError(ServerReplies.malformed(e));
            return;
        }
        destinations
                .unknown(message)
                .ifPresentOrElse(
                        reason -> answer.onError(
                                Status.NOT_FOUND.withDescription(reason).asException()),
                        () -> replies.send(
                                message,
                                destinations.deliver(message, TraceHeaders.context(message.id())),
                                answer,
                                delivered -> new BranchReply.Done(),
                                delivered -> DeliveryAck.newBuilder()
                                        .setId(delivered.id())
                                        .build()));
    }
}
