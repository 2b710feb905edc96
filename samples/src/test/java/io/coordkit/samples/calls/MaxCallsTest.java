package io.coordkit.samples.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.samples.proto.ListProductsRequest;
import io.coordkit.samples.proto.OrderServiceGrpc;
import io.coordkit.samples.proto.OrderServiceGrpc.OrderServiceBlockingStub;
import io.coordkit.samples.proto.OrderServiceGrpc.OrderServiceImplBase;
import io.coordkit.samples.proto.ProductList;
import io.coordkit.samples.service.Connection;
import io.coordkit.samples.service.GrpcServer;
import io.coordkit.testkit.Patiently;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class MaxCallsTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private final Queue<StreamObserver<ProductList>> running = new ConcurrentLinkedQueue<>();

    @Test
    void callAboveTheMaximum_isRefused_untilAnotherEnds() {
        OrderServiceImplBase service = new OrderServiceImplBase() {
            @Override
            public void listProducts(ListProductsRequest request, StreamObserver<ProductList> answer) {
                running.add(answer);
            }
        };
        try (GrpcServer server = GrpcServer.start("test", Connection.PLAIN, "127.0.0.1", 0, MaxCalls.of(1, service))) {
            ManagedChannel channel = Grpc.newChannelBuilder(
                            "127.0.0.1:" + server.port(), InsecureChannelCredentials.create())
                    .build();
            try {
                var first =
                        OrderServiceGrpc.newFutureStub(channel).listProducts(ListProductsRequest.getDefaultInstance());
                Patiently.await("the first call runs", MAX_WAIT, () -> !running.isEmpty());

                OrderServiceBlockingStub orders = OrderServiceGrpc.newBlockingStub(channel);
                assertThatThrownBy(() -> orders.listProducts(ListProductsRequest.getDefaultInstance()))
                        .isInstanceOfSatisfying(
                                StatusRuntimeException.class,
                                refused -> assertThat(CallFailure.of(refused.getStatus())
                                                .httpStatus())
                                        .isEqualTo(429))
                        .hasMessageContaining("try again");

                answer();
                Patiently.await("the first call has its answer", MAX_WAIT, first::isDone);
                Patiently.await("another call runs", MAX_WAIT, () -> {
                    var _ = OrderServiceGrpc.newFutureStub(channel)
                            .listProducts(ListProductsRequest.getDefaultInstance());
                    return !running.isEmpty();
                });
                answer();
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private void answer() {
        StreamObserver<ProductList> answer = running.remove();
        answer.onNext(ProductList.getDefaultInstance());
        answer.onCompleted();
    }
}
