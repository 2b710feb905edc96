package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.samples.inventory.InventoryMain;
import io.coordkit.samples.order.OrderMain;
import io.coordkit.samples.proto.Line;
import io.coordkit.samples.proto.OrderRecord;
import io.coordkit.samples.proto.OrderServiceGrpc;
import io.coordkit.samples.proto.OrderServiceGrpc.OrderServiceBlockingStub;
import io.coordkit.samples.proto.OrderState;
import io.coordkit.samples.proto.PlaceOrderReply;
import io.coordkit.samples.proto.PlaceOrderRequest;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.Target;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.Servers;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The circuit breaker of the order service while the inventory service is down. Both run in this process. */
@Tag("slow")
@Tag("extended")
class OutageTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(4);
    private static final int WAITING = 8;

    private final int inventoryPort = FreePort.find();
    private final int orderPort = FreePort.find();

    @TempDir
    private Path directory = Path.of("unset");

    private RunningService inventory() {
        return RunningService.start(
                new InventoryMain(),
                List.of(
                        "--port=" + inventoryPort,
                        "--db-file=" + directory.resolve("inventory"),
                        "--redis=" + Servers.shared().redis().uri(),
                        "--products=" + Launched.PRODUCTS));
    }

    private RunningService order() {
        return RunningService.start(
                new OrderMain(),
                List.of(
                        "--port=" + orderPort,
                        "--db-file=" + directory.resolve("order"),
                        "--redis=" + Servers.shared().redis().uri(),
                        "--inventory=127.0.0.1:" + inventoryPort,
                        "--breaker-pause=PT3S"));
    }

    @Test
    void breaker_refusesOrdersWhileInventoryIsDown_andTheLedgerBalancesAfterwards() throws Exception {
        try (CapturedOutput log = new CapturedOutput();
                Lifetime lifetime = new Lifetime()) {
            lifetime.owns(order());
            RunningService inventory = inventory();
            Target target = new Target("127.0.0.1", orderPort);
            OrderServiceBlockingStub orders =
                    OrderServiceGrpc.newBlockingStub(target.channel(lifetime)).withWaitForReady();
            assertThat(place(orders, "BEFORE")).isEqualTo(Status.Code.OK);

            inventory.close();
            List<Thread> waiting = IntStream.range(0, WAITING)
                    .mapToObj(number -> new Thread(() -> place(orders, "DURING-" + number)))
                    .toList();
            waiting.forEach(Thread::start);
            awaitLog(log, "Circuit breaker OPEN");
            assertThat(place(orders, "REFUSED")).isEqualTo(Status.Code.UNAVAILABLE);

            lifetime.owns(inventory());
            Patiently.await("an order is placed", MAX_WAIT, () -> place(orders, "AFTER") == Status.Code.OK);
            awaitLog(log, "Circuit breaker HALF_OPEN");
            awaitLog(log, "Circuit breaker CLOSED");
            for (Thread thread : waiting) {
                thread.join();
            }
            Snapshot stored = new OrderClient(target.channel(lifetime), target.toString()).audit(MAX_WAIT);
            assertThat(Ledger.breaches(stored, Set.of("BEFORE", "AFTER"))).isEmpty();
            assertThat(stored.orders()).extracting(OrderRecord::getOrderNo).doesNotContain("REFUSED");
        }
    }

    private static void awaitLog(CapturedOutput log, String words) {
        Patiently.await(words, MAX_WAIT, () -> log.text().contains(words));
    }

    private static Status.Code place(OrderServiceBlockingStub orders, String orderNo) {
        try {
            PlaceOrderReply reply = orders.placeOrder(PlaceOrderRequest.newBuilder()
                    .setOrderNo(orderNo)
                    .setCustomer("ann")
                    .addLines(Line.newBuilder().setSku("SKU-010").setQuantity(1))
                    .build());
            return reply.getState() == OrderState.ORDER_CONFIRMED ? Status.Code.OK : Status.Code.ABORTED;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }
}
