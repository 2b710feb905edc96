package io.coordkit.samples.scenarios;

import io.coordkit.samples.checkout.DataDirectory;
import io.coordkit.samples.checkout.ServicePorts;
import io.coordkit.samples.checkout.ServiceProcess;
import io.coordkit.samples.order.OrderMain;
import io.coordkit.samples.proto.Line;
import io.coordkit.samples.proto.OrderServiceGrpc;
import io.coordkit.samples.proto.OrderState;
import io.coordkit.samples.proto.PlaceOrderReply;
import io.coordkit.samples.proto.PlaceOrderRequest;
import io.coordkit.samples.proto.ReserveRequest;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.Participants;
import io.coordkit.samples.service.Secret;
import io.coordkit.samples.service.Target;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcInquiries;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccSteps;
import io.grpc.Channel;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The order service, which runs the coordinator, is killed when it sends the first confirm. Its decision is then in the
 * transaction log, but the stock is still reserved.
 */
final class CoordinatorKilled implements Scenario {
    private static final long UNITS = 2;
    private static final long MAX_WAIT_SECONDS = 120;

    @Override
    public String name() {
        return "coordinator-killed";
    }

    @Override
    public String proves() {
        return "If a coordinator is killed after its decision, the next one completes the order.";
    }

    @Override
    public void run(Story story, Lifetime lifetime) throws IOException, InterruptedException {
        DataDirectory data = DataDirectory.temporary(InstantSource.system(), lifetime);
        ServicePorts ports = lifetime.owns(ServicePorts.reserve());
        String secret = Secret.random();
        Access access = Access.secret(secret);
        Channel orders = Target.parse("--order", "127.0.0.1:" + ports.order()).channel(lifetime);
        Account stock = new Account("stock", 5, "sold");
        BranchEndpoint participant = lifetime.owns(GuardedParticipant.on(
                        stock.database(),
                        Participants.INVENTORY,
                        TccSteps.of(
                                (step, order) -> stock.onTry(step, units(order)),
                                (step, order, none) -> stock.onConfirm(step, units(order), null),
                                (step, order, none) -> stock.onCancel(step, units(order), null)))
                .asks("orders", GrpcInquiries.endpoint(orders, access))
                .open());
        CountDownLatch confirm = new CountDownLatch(1);
        CountDownLatch killed = new CountDownLatch(1);
        BranchEndpoint untilKilled = call -> {
            if (call.operation() == Operation.CONFIRM && killed.getCount() > 0) {
                confirm.countDown();
                return new CompletableFuture<>(); // no answer
            }
            return participant.call(call);
        };
        StockServer.start(lifetime, ports.inventory(), untilKilled, access);

        ServiceProcess first = lifetime.owns(startOrderService(data, ports, secret));
        story.say("order-1 for %d units: %s", UNITS, place(orders).getState());
        story.check(
                "the stock receives the first confirm, so the decision is stored",
                confirm.await(MAX_WAIT_SECONDS, TimeUnit.SECONDS));
        first.kill();
        killed.countDown();
        story.say("Killed the order service (kill -9, process %d) before the stock has answered", first.pid());
        story.say("Ledger: %s", stock);
        story.check("the units are still reserved", stock.state().reserved() == UNITS);

        ServiceProcess next = lifetime.owns(startOrderService(data, ports, secret));
        story.say("Started the next order service (process %d)", next.pid());
        story.checkSoon("the units are sold", () -> stock.state().used() == UNITS);
        PlaceOrderReply again = place(orders);
        story.say("order-1, sent again: %s", again.getState());
        story.say("Ledger: %s", stock);
        story.check(
                "the order is confirmed, and its units are sold once",
                again.getState() == OrderState.ORDER_CONFIRMED
                        && stock.state().isBalanced()
                        && stock.state().used() == UNITS);
    }

    private static ServiceProcess startOrderService(DataDirectory data, ServicePorts ports, String secret)
            throws InterruptedException {
        return ServiceProcess.start(
                "order",
                OrderMain.class,
                data,
                secret,
                List.of(
                        "--port",
                        Integer.toString(ports.order()),
                        "--db-file",
                        data.path().resolve("order-db").toString(),
                        "--inventory",
                        "127.0.0.1:" + ports.inventory(),
                        "--lock",
                        "memory"));
    }

    private static PlaceOrderReply place(Channel orders) {
        return OrderServiceGrpc.newBlockingStub(orders)
                .withWaitForReady()
                .withDeadlineAfter(MAX_WAIT_SECONDS, TimeUnit.SECONDS)
                .placeOrder(PlaceOrderRequest.newBuilder()
                        .setOrderNo("order-1")
                        .setCustomer("Ann")
                        .addLines(Line.newBuilder().setSku(StockServer.SKU).setQuantity(UNITS))
                        .build());
    }

    private static long units(ReserveRequest order) {
        return order.getLines(0).getQuantity();
    }
}
