package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.samples.data.OrderFile;
import io.coordkit.samples.proto.Line;
import io.coordkit.samples.proto.OrderServiceGrpc;
import io.coordkit.samples.proto.OrderServiceGrpc.OrderServiceStub;
import io.coordkit.samples.proto.PlaceOrderReply;
import io.coordkit.samples.proto.PlaceOrderRequest;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many more orders at once than the order service can place in time. */
@Tag("slow")
@Tag("extended")
class RushTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(4);
    private static final int ORDERS = TestSize.of(300, 10_000);

    private final Map<String, Status> failures = new ConcurrentHashMap<>();
    private final AtomicInteger ended = new AtomicInteger();

    @TempDir
    private Path directory = Path.of("unset");

    @Test
    void ordersOfARush_arePlacedOrRefused_andTheLedgerBalances() throws Exception {
        try (ServicesHere services = ServicesHere.start(directory)) {
            OrderClient client = services.client();
            OrderServiceStub orders = OrderServiceGrpc.newStub(services.order());
            for (int number = 0; number < ORDERS; number++) {
                String orderNo = "RUSH-" + number;
                orders.placeOrder(
                        PlaceOrderRequest.newBuilder()
                                .setOrderNo(orderNo)
                                .setCustomer("ann")
                                .addLines(Line.newBuilder().setSku(sku(number)).setQuantity(1))
                                .build(),
                        new Answer(orderNo));
            }
            Patiently.await("all orders have an answer", MAX_WAIT, () -> ended.get() == ORDERS);

            Map<Status.Code, Long> codes =
                    failures.values().stream().collect(Collectors.groupingBy(Status::getCode, Collectors.counting()));
            System.out.println("Failures of " + ORDERS + " orders at once: " + codes);
            assertThat(failures.values())
                    .filteredOn(status -> status.getCode() == Status.Code.RESOURCE_EXHAUSTED)
                    .allSatisfy(status -> assertThat(status.getDescription()).contains("try again"));

            TreeSet<String> placed = new TreeSet<>();
            for (int number = 0; number < ORDERS; number++) {
                String orderNo = "RUSH-" + number;
                Status status = failures.getOrDefault(orderNo, Status.OK);
                if (status.getCode() != Status.Code.RESOURCE_EXHAUSTED) {
                    if (!status.isOk()) { // on a slow machine, an order can miss its deadline
                        assertThat(status.getCode()).isIn(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);
                        OrderFile.Order again = new OrderFile.Order(orderNo, "ann", Map.of(sku(number), 1L));
                        Patiently.await(orderNo + " is answered", MAX_WAIT, () -> hasAnswer(client, again));
                    }
                    placed.add(orderNo);
                }
            }
            assertThat(placed).isNotEmpty();
            assertThat(Ledger.breaches(client.audit(Duration.ofMinutes(1)), placed))
                    .isEmpty();
        }
    }

    private static String sku(int number) {
        return "SKU-0%02d".formatted(1 + number % 50);
    }

    private static boolean hasAnswer(OrderClient client, OrderFile.Order order) {
        try {
            return client.place(order).getOrderNo().equals(order.orderNo());
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    private final class Answer implements StreamObserver<PlaceOrderReply> {
        private final String orderNo;

        Answer(String orderNo) {
            this.orderNo = orderNo;
        }

        @Override
        public void onNext(PlaceOrderReply reply) {}

        @Override
        public void onError(Throwable failure) {
            failures.put(orderNo, Status.fromThrowable(failure));
            ended.incrementAndGet();
        }

        @Override
        public void onCompleted() {
            ended.incrementAndGet();
        }
    }
}
