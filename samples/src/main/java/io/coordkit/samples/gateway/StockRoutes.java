package io.coordkit.samples.gateway;

import io.coordkit.samples.proto.Delivery;
import io.coordkit.samples.proto.InventoryAudit;
import io.coordkit.samples.proto.InventoryAuditRequest;
import io.coordkit.samples.proto.InventoryGrpc;
import io.coordkit.samples.proto.Line;
import io.coordkit.samples.proto.ListLocksRequest;
import io.coordkit.samples.proto.RestockReply;
import io.coordkit.samples.proto.RestockRequest;
import io.coordkit.samples.proto.Stock;
import io.coordkit.samples.proto.StockRoomGrpc;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.javalin.http.Context;
import java.time.Duration;

/** Shows the stock and the locks, and accepts deliveries. Thread-safe. */
final class StockRoutes {
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final InventoryGrpc.InventoryBlockingStub inventory;
    private final StockRoomGrpc.StockRoomBlockingV2Stub stockRoom;
    private final Json json;

    StockRoutes(Services services, Json json) {
        this.inventory = InventoryGrpc.newBlockingStub(services.inventory());
        this.stockRoom = StockRoomGrpc.newBlockingV2Stub(services.inventory());
        this.json = json;
    }

    void add(Routes routes) {
        routes.get("/api/stock", this::stock);
        routes.post("/api/deliveries", this::restock);
        routes.get("/api/locks", this::locks);
    }

    private void stock(Context http) {
        Stock.Builder stock = Stock.newBuilder();
        Services.prepared(inventory, RequestId.of(http), LIMIT)
                .audit(InventoryAuditRequest.newBuilder().setCountersOnly(true).build())
                .forEachRemaining(part -> add(part, stock));
        Json.write(http, stock);
    }

    private static void add(InventoryAudit part, Stock.Builder stock) {
        stock.addAllProducts(part.getProductsList()).setInDoubt(stock.getInDoubt() + part.getInDoubt());
    }

    private void restock(Context http) throws StatusException, InterruptedException {
        Delivery delivery = json.read(http, Delivery.newBuilder()).build();
        BlockingClientCall<RestockRequest, RestockReply> call =
                Services.prepared(stockRoom, RequestId.of(http), LIMIT).restock();
        for (Line line : delivery.getLinesList()) {
            RestockRequest request = RestockRequest.newBuilder()
                    .setDeliveryNo(delivery.getDeliveryNo())
                    .setLine(line)
                    .build();
            if (!call.write(request)) {
                break; // the service has rejected the delivery, and read() throws its reason
            }
        }
        call.halfClose();
        RestockReply reply = call.read();
        if (reply == null) {
            throw Status.INTERNAL
                    .withDescription("The service ended the call without a reply")
                    .asException();
        }
        Json.write(http, reply);
    }

    private void locks(Context http) throws StatusException {
        Json.write(
                http,
                Services.prepared(stockRoom, RequestId.of(http), LIMIT)
                        .listLocks(ListLocksRequest.getDefaultInstance()));
    }
}
