package io.coordkit.samples.gateway;

import io.coordkit.samples.proto.OrderServiceGrpc;
import io.coordkit.samples.proto.OrderState;
import io.coordkit.samples.proto.PlaceOrderReply;
import io.coordkit.samples.proto.PlaceOrderRequest;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An order service that confirms each order, unless the order number is the name of a gRPC status. A call to any
 * service fails if its request ID is such a name.
 */
final class FakeOrders extends OrderServiceGrpc.OrderServiceImplBase implements ServerInterceptor {
    private static final Metadata.Key<String> REQUEST_ID =
            Metadata.Key.of("x-request-id", Metadata.ASCII_STRING_MARSHALLER);

    /** The request ID of calls that get no answer until {@link #endWaiting}. */
    static final String WAIT = "wait";

    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private volatile @Nullable String lastRequestId;

    /** The request ID that came with the latest call. */
    @Nullable
    String lastRequestId() {
        return lastRequestId;
    }

    void endWaiting() {
        end.complete(null);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String id = headers.get(REQUEST_ID);
        lastRequestId = id;
        if (WAIT.equals(id)) {
            var _ = end.thenRun(() -> call.close(Status.UNAVAILABLE, new Metadata()));
            return new ServerCall.Listener<>() {};
        }
        for (Status.Code code : Status.Code.values()) {
            if (code.name().equals(id)) {
                call.close(code.toStatus(), new Metadata());
                return new ServerCall.Listener<>() {};
            }
        }
        return next.startCall(call, headers);
    }

    @Override
    public void placeOrder(PlaceOrderRequest request, StreamObserver<PlaceOrderReply> answer) {
        for (Status.Code code : Status.Code.values()) {
            if (code.name().equals(request.getOrderNo())) {
                Metadata trailers = new Metadata();
                trailers.put(Metadata.Key.of("retry-after", Metadata.ASCII_STRING_MARSHALLER), "7");
                answer.onError(code.toStatus().withDescription("<b>because</b>").asRuntimeException(trailers));
                return;
            }
        }
        answer.onNext(PlaceOrderReply.newBuilder()
                .setOrderNo(request.getOrderNo())
                .setOrderId(Long.MAX_VALUE)
                .setState(OrderState.ORDER_CONFIRMED)
                .build());
        answer.onCompleted();
    }
}
