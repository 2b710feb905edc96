package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.samples.proto.BasketReply;
import io.coordkit.samples.proto.BasketRequest;
import io.coordkit.samples.proto.Branch;
import io.coordkit.samples.proto.BranchState;
import io.coordkit.samples.proto.CancelKind;
import io.coordkit.samples.proto.HeldLock;
import io.coordkit.samples.proto.InventoryAudit;
import io.coordkit.samples.proto.InventoryAuditRequest;
import io.coordkit.samples.proto.InventoryGrpc;
import io.coordkit.samples.proto.Line;
import io.coordkit.samples.proto.ListLocksRequest;
import io.coordkit.samples.proto.OrderAuditRequest;
import io.coordkit.samples.proto.OrderEvent;
import io.coordkit.samples.proto.OrderEventsGrpc;
import io.coordkit.samples.proto.OrderServiceGrpc;
import io.coordkit.samples.proto.OrderState;
import io.coordkit.samples.proto.PlaceOrderReply;
import io.coordkit.samples.proto.PlaceOrderRequest;
import io.coordkit.samples.proto.ProductAudit;
import io.coordkit.samples.proto.RestockReply;
import io.coordkit.samples.proto.RestockRequest;
import io.coordkit.samples.proto.StockRoomGrpc;
import io.coordkit.samples.proto.WatchOrderRequest;
import io.coordkit.samples.proto.WatchOrdersRequest;
import io.coordkit.testkit.Patiently;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Each kind of gRPC call, from a client to running services. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
@Tag("extended")
class CallKindsTest {
    private static final long MAX_SECONDS = 120;
    private static final Set<BranchState> LAST = Set.of(BranchState.CONFIRMED, BranchState.BRANCH_CANCELLED);

    private ServicesHere services;
    private ManagedChannel order;
    private ManagedChannel inventory;

    @BeforeAll
    void start(@TempDir Path directory) {
        services = ServicesHere.start(directory);
        order = services.order();
        inventory = services.inventory();
    }

    @AfterAll
    void stop() throws Exception {
        services.close();
    }

    private PlaceOrderReply place(String orderNo, String sku, long quantity) {
        return OrderServiceGrpc.newBlockingStub(order)
                .withWaitForReady()
                .withDeadlineAfter(MAX_SECONDS, TimeUnit.SECONDS)
                .placeOrder(PlaceOrderRequest.newBuilder()
                        .setOrderNo(orderNo)
                        .setCustomer("ann")
                        .addLines(Line.newBuilder().setSku(sku).setQuantity(quantity))
                        .build());
    }

    private OrderEventsGrpc.OrderEventsBlockingStub events() {
        return OrderEventsGrpc.newBlockingStub(order)
                .withWaitForReady()
                .withDeadlineAfter(MAX_SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void watcherOfAllOrders_seesEachStepOfBothServices() {
        place("W-1", "SKU-001", 1);
        Iterator<OrderEvent> events = events().watchOrders(
                        WatchOrdersRequest.newBuilder().setLatest(1).build());
        assertThat(events.next().getOrderNo())
                .as("an order that was placed before")
                .isEqualTo("W-1");

        place("W-2", "SKU-001", 2);
        List<OrderEvent> seen = new ArrayList<>();
        do {
            OrderEvent event = events.next();
            if (event.getOrderNo().equals("W-2")) {
                seen.add(event);
            }
        } while (seen.isEmpty() || !isComplete(seen.get(seen.size() - 1)));

        assertThat(seen.get(0).getState()).isEqualTo(OrderState.PLACING);
        assertThat(seen).allSatisfy(event -> {
            assertThat(event.getGid()).isEqualTo("order:W-2");
            assertThat(event.getAmountCents()).isEqualTo(2 * 5949);
        });
        assertThat(seen)
                .flatExtracting(OrderEvent::getBranchesList)
                .contains(
                        branch("inventory", BranchState.TRYING),
                        branch("inventory", BranchState.TRIED),
                        branch("inventory", BranchState.CONFIRMED),
                        branch("order", BranchState.TRYING),
                        branch("order", BranchState.TRIED),
                        branch("order", BranchState.CONFIRMING),
                        branch("order", BranchState.CONFIRMED));
        assertThat(seen.get(seen.size() - 1).getState()).isEqualTo(OrderState.ORDER_CONFIRMED);
    }

    private static boolean isComplete(OrderEvent event) {
        return event.getBranchesCount() == 2
                && event.getBranchesList().stream().allMatch(branch -> LAST.contains(branch.getState()));
    }

    private static Branch branch(String participant, BranchState state) {
        return Branch.newBuilder().setParticipant(participant).setState(state).build();
    }

    @Test
    void watcherOfOneOrder_getsItsOutcomeAndTheEnd() {
        place("W-3", "SKU-002", 1_000_000);

        List<OrderEvent> seen = new ArrayList<>();
        events().watchOrder(WatchOrderRequest.newBuilder().setOrderNo("W-3").build())
                .forEachRemaining(seen::add);

        OrderEvent last = seen.get(seen.size() - 1);
        assertThat(last.getState()).isEqualTo(OrderState.ORDER_CANCELLED);
        assertThat(last.getCancelKind()).isEqualTo(CancelKind.OUT_OF_STOCK);
        assertThat(last.getReason()).endsWith("out of stock: SKU-002");
    }

    @Test
    void watcherOfAnUnknownOrder_isTold() {
        Iterator<OrderEvent> events = events().watchOrder(
                        WatchOrderRequest.newBuilder().setOrderNo("W-none").build());

        assertThatThrownBy(events::next).hasMessageContaining("NOT_FOUND").hasMessageContaining("'W-none'");
    }

    @Test
    void heldLock_isListedWithItsToken() throws Exception {
        try (LockClient locks = Locks.open("memory:order-checkout");
                Hold hold = locks.mutex("product:SKU-050").acquire(Duration.ofMinutes(1))) {
            List<HeldLock> listed = StockRoomGrpc.newBlockingStub(inventory)
                    .withWaitForReady()
                    .withDeadlineAfter(MAX_SECONDS, TimeUnit.SECONDS)
                    .listLocks(ListLocksRequest.getDefaultInstance())
                    .getLocksList();

            assertThat(listed)
                    .contains(HeldLock.newBuilder()
                            .setName(hold.name())
                            .setToken(hold.token())
                            .build());
        }
    }

    private StockRoomGrpc.StockRoomStub stockRoom() {
        return StockRoomGrpc.newStub(inventory).withWaitForReady().withDeadlineAfter(MAX_SECONDS, TimeUnit.SECONDS);
    }

    private static RestockRequest delivered(String deliveryNo, String sku, long quantity) {
        return RestockRequest.newBuilder()
                .setDeliveryNo(deliveryNo)
                .setLine(Line.newBuilder().setSku(sku).setQuantity(quantity))
                .build();
    }

    private Answers<RestockReply> restock(RestockRequest... lines) {
        Answers<RestockReply> answers = new Answers<>();
        StreamObserver<RestockRequest> delivery = stockRoom().restock(answers);
        List.of(lines).forEach(delivery::onNext);
        delivery.onCompleted();
        return answers;
    }

    private ProductAudit product(String sku) {
        InventoryAudit.Builder all = InventoryAudit.newBuilder();
        InventoryGrpc.newBlockingStub(inventory)
                .withWaitForReady()
                .withDeadlineAfter(MAX_SECONDS, TimeUnit.SECONDS)
                .audit(InventoryAuditRequest.getDefaultInstance())
                .forEachRemaining(all::mergeFrom);
        ProductAudit product = all.getProductsList().stream()
                .filter(each -> each.getSku().equals(sku))
                .findFirst()
                .orElseThrow();
        assertThat(product.getAvailable() + product.getReserved() + product.getSold())
                .as("%s", product)
                .isEqualTo(product.getInitial());
        assertThat(product.getReservedRows()).as("%s", product).isEqualTo(product.getReserved());
        return product;
    }

    @Test
    void delivery_isAddedToTheStockOnce() throws Exception {
        long before = product("SKU-010").getInitial();

        RestockReply first = restock(
                        delivered("D-1", "SKU-010", 5), delivered("", "SKU-011", 1), delivered("D-1", "SKU-010", 2))
                .next();
        RestockReply second = restock(delivered("D-1", "SKU-011", 1), delivered("D-1", "SKU-010", 7))
                .next();
        assertThat(restock(delivered("D-1", "SKU-010", 8)).end()).contains("ALREADY_EXISTS", "D-1");

        assertThat(first.getUnits()).isEqualTo(8);
        assertThat(first.getRepeatedDelivery()).isFalse();
        assertThat(second).isEqualTo(first.toBuilder().setRepeatedDelivery(true).build());
        assertThat(product("SKU-010").getInitial()).isEqualTo(before + 7);
    }

    @Test
    void deliveryWithAMistake_addsNothing() throws Exception {
        long before = product("SKU-012").getInitial();

        assertThat(restock(delivered("D-2", "SKU-012", 5), delivered("D-2", "SKU-none", 1))
                        .end())
                .contains("INVALID_ARGUMENT", "'SKU-none'");
        assertThat(restock(delivered("D-2", "SKU-012", 5), delivered("D-3", "SKU-012", 5))
                        .end())
                .contains("INVALID_ARGUMENT", "'D-2'", "'D-3'");
        assertThat(restock(delivered("D-2", "SKU-012", -5)).end()).contains("INVALID_ARGUMENT", "-5");
        assertThat(restock(delivered("D-2", "S".repeat(1_000_000), 5)).end())
                .contains("INVALID_ARGUMENT", "unknown sku 'SSS");
        assertThat(restock().end()).contains("INVALID_ARGUMENT", "delivery_no");

        assertThat(product("SKU-012").getInitial()).isEqualTo(before);
    }

    private static BasketRequest wants(String sku, long quantity) {
        return BasketRequest.newBuilder()
                .setSet(Line.newBuilder().setSku(sku).setQuantity(quantity))
                .build();
    }

    @Test
    void basketOfACustomerWhoGoesAway_isGivenBack() throws Exception {
        Answers<BasketReply> answers = new Answers<>();
        Context.CancellableContext customer = Context.current().withCancellation();
        StreamObserver<BasketRequest> basket = customer.call(() -> stockRoom().basket(answers));
        basket.onNext(wants("SKU-013", 3));
        assertThat(answers.next().getLinesList())
                .containsExactly(wants("SKU-013", 3).getSet());
        basket.onNext(wants("SKU-013", 2));
        answers.next();
        assertThat(product("SKU-013").getReserved()).isEqualTo(2);
        // If the audit waited for the customer, the call would miss its deadline.
        OrderServiceGrpc.newBlockingStub(order)
                .withWaitForReady()
                .withDeadlineAfter(MAX_SECONDS, TimeUnit.SECONDS)
                .audit(OrderAuditRequest.newBuilder()
                        .setDrainMillis(TimeUnit.MINUTES.toMillis(5))
                        .build())
                .forEachRemaining(part -> {});

        customer.cancel(null);

        Patiently.await(
                "the units of the basket are free",
                Duration.ofMinutes(1),
                () -> product("SKU-013").getReserved() == 0);
    }

    @Test
    void orderOfABasket_getsItsUnits_whichNoOtherOrderCanBuy() throws Exception {
        Answers<BasketReply> answers = new Answers<>();
        StreamObserver<BasketRequest> basket = stockRoom().basket(answers);
        long all = product("SKU-014").getAvailable();
        basket.onNext(wants("SKU-014", all + 1));
        BasketReply refused = answers.next();
        assertThat(refused.getRefusal()).contains("out of stock", "SKU-014");
        assertThat(refused.getLinesList()).isEmpty();
        basket.onNext(wants("SKU-014", all));
        assertThat(answers.next().getRefusal()).isEmpty();
        assertThat(place("B-1", "SKU-014", 1).getCancelKind()).isEqualTo(CancelKind.OUT_OF_STOCK);

        basket.onNext(BasketRequest.newBuilder().setOrderNo("B-2").build());
        assertThat(answers.next().getLinesCount()).isEqualTo(1);
        assertThat(answers.end()).isEqualTo("OK");
        assertThat(place("B-3", "SKU-014", 1).getCancelKind()).isEqualTo(CancelKind.OUT_OF_STOCK);

        assertThat(place("B-2", "SKU-014", all).getState()).isEqualTo(OrderState.ORDER_CONFIRMED);
        Patiently.await(
                "the order has its units",
                Duration.ofMinutes(1),
                () -> product("SKU-014").getSold() == all);
    }
}
