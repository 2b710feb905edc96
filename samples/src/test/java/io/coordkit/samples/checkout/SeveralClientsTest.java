package io.coordkit.samples.checkout;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.samples.proto.Line;
import io.coordkit.samples.proto.OrderServiceGrpc;
import io.coordkit.samples.proto.OrderState;
import io.coordkit.samples.proto.PlaceOrderReply;
import io.coordkit.samples.proto.PlaceOrderRequest;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Services that were started separately, and several checkouts that use them at the same time. */
@Tag("slow")
@Tag("extended")
class SeveralClientsTest {
    private static final int ORDERS = TestSize.of(16, 60);
    private static final int CONCURRENCY = 16;
    private static final Duration DRAIN = Duration.ofMinutes(1);

    @TempDir
    private Path directory = Path.of("unset");

    @Test
    void twoCheckoutsAtOnce_keepTheLedgerBalanced() throws Exception {
        try (DataDirectory data = DataDirectory.kept(directory.resolve("data"));
                RedisProcess redis = RedisProcess.in(data);
                Launched inventory = Launched.inventory(directory, redis);
                Launched order = Launched.order(directory, redis, inventory.port())) {
            int port = order.port();
            assertServes(inventory.port(), "coordkit.samples.v1.Inventory");
            assertServes(port, "coordkit.samples.v1.OrderService");

            Path shared = Orders.file(directory, "S", ORDERS);
            Path own = Orders.file(directory, "D", ORDERS);
            List<Callable<Integer>> checkouts = Stream.of(shared, shared, own)
                    .<Callable<Integer>>map(orders -> () -> checkout(port, orders))
                    .toList();
            assertThat(atOnce(checkouts)).as("exit codes").containsExactly(0, 0, 0);

            assertOrderNumberIsTheKey(port);

            order.stop();
            inventory.stop();
            assertThat(order.err()).as("order ends without an error").isEmpty();
            assertThat(inventory.err()).as("inventory ends without an error").isEmpty();
        }
    }

    private static <T> List<T> atOnce(List<Callable<T>> calls) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(calls.size());
        try {
            List<T> results = new ArrayList<>();
            for (Future<T> result : threads.invokeAll(calls)) {
                results.add(result.get());
            }
            return results;
        } finally {
            threads.shutdownNow();
        }
    }

    /** Tries that time out in a cold process open the circuit breaker. It then admits only one call, which closes it. */
    private static void awaitClosedBreaker(OrderServiceGrpc.OrderServiceBlockingStub orders) {
        Patiently.await("a closed circuit breaker", DRAIN, () -> {
            try {
                return orders.placeOrder(request("KEY-0", "SKU-010", 1)).getState() == OrderState.ORDER_CONFIRMED;
            } catch (StatusRuntimeException e) {
                assertThat(e).hasMessageContaining("the inventory service does not answer");
                return false;
            }
        });
    }

    /** Submits one order eight times at once, then with other content. There must be one order with one outcome. */
    private static void assertOrderNumberIsTheKey(int port) throws Exception {
        ManagedChannel channel = channel(port);
        try {
            OrderServiceGrpc.OrderServiceBlockingStub orders = OrderServiceGrpc.newBlockingStub(channel);
            awaitClosedBreaker(orders);
            PlaceOrderRequest request = request("KEY-1", "SKU-010", 1);
            List<Callable<PlaceOrderReply>> calls = Collections.nCopies(8, () -> orders.placeOrder(request));
            List<PlaceOrderReply> replies = atOnce(calls);
            replies.add(orders.placeOrder(request("KEY-1", "SKU-010", 1)));

            assertThat(replies.get(0).getState()).isEqualTo(OrderState.ORDER_CONFIRMED);
            assertThat(replies).containsOnly(replies.get(0));
            for (PlaceOrderRequest other : List.of(
                    request("KEY-1", "SKU-011", 1),
                    request("KEY-1", "SKU-010", 2),
                    request.toBuilder().setCustomer("eve").build())) {
                assertThatThrownBy(() -> orders.placeOrder(other))
                        .hasMessageContaining("ALREADY_EXISTS")
                        .hasMessageContaining("KEY-1");
            }
            assertThatThrownBy(() -> orders.placeOrder(request("KEY-2", "SKU-999", 1)))
                    .hasMessageContaining("INVALID_ARGUMENT")
                    .hasMessageContaining("SKU-999");
            assertThatThrownBy(() -> orders.placeOrder(request("KEY 2", "SKU-010", 1)))
                    .hasMessageContaining("INVALID_ARGUMENT")
                    .hasMessageContaining("order_no");
        } finally {
            channel.shutdownNow();
        }
    }

    private static PlaceOrderRequest request(String orderNo, String sku, long quantity) {
        return PlaceOrderRequest.newBuilder()
                .setOrderNo(orderNo)
                .setCustomer("ann")
                .addLines(Line.newBuilder().setSku(sku).setQuantity(quantity))
                .build();
    }

    private static ManagedChannel channel(int port) {
        return Grpc.newChannelBuilder("127.0.0.1:" + port, InsecureChannelCredentials.create())
                .build();
    }

    /** A checkout with its own connection. Its result is its exit code. */
    private static int checkout(int port, Path orders) throws InterruptedException {
        ManagedChannel channel = channel(port);
        try {
            OrderClient client = new OrderClient(channel, "127.0.0.1:" + port);
            return new CheckoutRun(client, orders, UTF_8, 1, CONCURRENCY, DRAIN, Optional.empty()).run();
        } finally {
            channel.shutdownNow();
        }
    }

    private static void assertServes(int port, String service) throws Exception {
        ManagedChannel channel = channel(port);
        try {
            for (String asked : List.of("", service)) {
                assertThat(HealthGrpc.newBlockingStub(channel)
                                .check(HealthCheckRequest.newBuilder()
                                        .setService(asked)
                                        .build())
                                .getStatus())
                        .as("health of '%s'", asked)
                        .isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
            }
            CompletableFuture<List<String>> names = new CompletableFuture<>();
            StreamObserver<ServerReflectionRequest> questions = ServerReflectionGrpc.newStub(channel)
                    .serverReflectionInfo(new StreamObserver<>() {
                        @Override
                        public void onNext(ServerReflectionResponse response) {
                            names.complete(response.getListServicesResponse().getServiceList().stream()
                                    .map(found -> found.getName())
                                    .toList());
                        }

                        @Override
                        public void onError(Throwable failure) {
                            names.completeExceptionally(failure);
                        }

                        @Override
                        public void onCompleted() {}
                    });
            questions.onNext(
                    ServerReflectionRequest.newBuilder().setListServices("").build());
            questions.onCompleted();
            assertThat(names.get())
                    .contains(
                            service, "grpc.reflection.v1.ServerReflection", "grpc.reflection.v1alpha.ServerReflection");
        } finally {
            channel.shutdownNow();
        }
    }
}
