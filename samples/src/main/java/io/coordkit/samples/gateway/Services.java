package io.coordkit.samples.gateway;

import io.coordkit.samples.service.Connection;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.Target;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The connections to both services. Thread-safe.
 *
 * @param order the order service
 * @param inventory the inventory service
 */
public record Services(ManagedChannel order, ManagedChannel inventory) {
    private static final Metadata.Key<String> REQUEST_ID =
            Metadata.Key.of(RequestId.HEADER, Metadata.ASCII_STRING_MARSHALLER);

    /** Creates the connections. They connect when they are first used, and are closed with {@code lifetime}. */
    public static Services at(Target order, Target inventory, Connection connection, Lifetime lifetime) {
        return new Services(order.channel(lifetime, connection), inventory.channel(lifetime, connection));
    }

    /**
     * Prepares a call with the ID of the HTTP request and a deadline.
     *
     * @param limit how long the call may take
     */
    static <S extends AbstractStub<S>> S prepared(S stub, String requestId, Duration limit) {
        return tagged(stub, requestId).withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Prepares a call with the ID of the HTTP request and without a deadline. */
    static <S extends AbstractStub<S>> S tagged(S stub, String requestId) {
        if (stub.getChannel() instanceof ManagedChannel channel) {
            // The service may be back already. Without this, the channel could wait for up to two minutes.
            channel.resetConnectBackoff();
        }
        Metadata headers = new Metadata();
        headers.put(REQUEST_ID, requestId);
        return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }
}
