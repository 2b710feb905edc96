package io.coordkit.samples.inventory;

import io.coordkit.lock.LockAdmin;
import io.coordkit.lock.LockStatus;
import io.coordkit.samples.inventory.basket.OpenBaskets;
import io.coordkit.samples.inventory.delivery.Deliveries;
import io.coordkit.samples.inventory.delivery.RestockCall;
import io.coordkit.samples.proto.BasketReply;
import io.coordkit.samples.proto.BasketRequest;
import io.coordkit.samples.proto.BasketUnits;
import io.coordkit.samples.proto.HeldLock;
import io.coordkit.samples.proto.Line;
import io.coordkit.samples.proto.ListBasketUnitsRequest;
import io.coordkit.samples.proto.ListLocksRequest;
import io.coordkit.samples.proto.LockList;
import io.coordkit.samples.proto.RestockReply;
import io.coordkit.samples.proto.RestockRequest;
import io.coordkit.samples.proto.StockRoomGrpc;
import io.coordkit.samples.service.Answers;
import io.coordkit.samples.service.StreamingService;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.TreeMap;

/** Serves the calls that belong to no order. Thread-safe. */
final class StockRoomService extends StockRoomGrpc.StockRoomImplBase implements StreamingService {
    private static final int MAX_LOCKS = 100;

    private final Deliveries deliveries;
    private final OpenBaskets baskets;
    private final LockAdmin locks;

    StockRoomService(Deliveries deliveries, OpenBaskets baskets, LockAdmin locks) {
        this.deliveries = deliveries;
        this.baskets = baskets;
        this.locks = locks;
    }

    @Override
    public StreamObserver<RestockRequest> restock(StreamObserver<RestockReply> answer) {
        return new RestockCall(deliveries, answer);
    }

    @Override
    public StreamObserver<BasketRequest> basket(StreamObserver<BasketReply> answer) {
        return baskets.open(answer);
    }

    @Override
    public void listBasketUnits(ListBasketUnitsRequest request, StreamObserver<BasketUnits> answer) {
        Answers.answer("ListBasketUnits", answer, () -> {
            BasketUnits.Builder units = BasketUnits.newBuilder();
            new TreeMap<>(baskets.units())
                    .forEach((sku, quantity) ->
                            units.addLines(Line.newBuilder().setSku(sku).setQuantity(quantity)));
            answer.onNext(units.build());
        });
    }

    @Override
    public void listLocks(ListLocksRequest request, StreamObserver<LockList> answer) {
        Answers.answer("ListLocks", answer, () -> {
            LockList.Builder list = LockList.newBuilder();
            for (String name : locks.list(Reservations.LOCK_PREFIX, MAX_LOCKS)) {
                Optional<LockStatus> status = locks.inspect(name);
                list.addLocks(HeldLock.newBuilder()
                        .setName(name)
                        .setToken(status.map(LockStatus::leastToken).orElse(0L))
                        .setWaiters(status.map(LockStatus::waiters).orElse(0)));
            }
            answer.onNext(list.build());
        });
    }

    @Override
    public void endCalls() {
        baskets.endCalls();
    }
}
