package io.coordkit.samples.order.events;

import io.coordkit.samples.proto.OrderEvent;
import io.coordkit.samples.proto.OrderEventsGrpc;
import io.coordkit.samples.proto.WatchOrderRequest;
import io.coordkit.samples.proto.WatchOrdersRequest;
import io.coordkit.samples.service.AnswerException;
import io.coordkit.samples.service.Shown;
import io.coordkit.samples.service.StreamingService;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Optional;

/** Sends the changes of orders to the callers that watch them. Thread-safe. */
public final class OrderEventsService extends OrderEventsGrpc.OrderEventsImplBase implements StreamingService {
    private static final int MAX_LATEST = 100;

    private final OrderFeed feed;
    private final StoredOrders stored;

    /** Serves the events of this feed. The caller closes the feed. */
    public OrderEventsService(OrderFeed feed, StoredOrders stored) {
        this.feed = feed;
        this.stored = stored;
    }

    @Override
    public void watchOrder(WatchOrderRequest request, StreamObserver<OrderEvent> answer) {
        String orderNo = request.getOrderNo();
        Watcher watcher = watcher("WatchOrder", answer, Optional.of(orderNo));
        feed.execute(() -> watcher.attempt(() -> {
            OrderEvent order = present(stored.find(orderNo)
                    .orElseThrow(() -> new AnswerException(
                            Status.Code.NOT_FOUND, "there is no order with the number " + Shown.quoted(orderNo))));
            feed.add(watcher);
            watcher.send(order);
            if (Watcher.LAST.contains(order.getState()) && feed.running(orderNo).isEmpty()) {
                watcher.complete();
            }
        }));
    }

    @Override
    public void watchOrders(WatchOrdersRequest request, StreamObserver<OrderEvent> answer) {
        int latest = Math.max(0, Math.min(MAX_LATEST, request.getLatest()));
        Watcher watcher = watcher("WatchOrders", answer, Optional.empty());
        feed.execute(() -> watcher.attempt(() -> {
            feed.add(watcher);
            stored.latest(latest).forEach(order -> watcher.send(present(order)));
        }));
    }

    private Watcher watcher(String name, StreamObserver<OrderEvent> answer, Optional<String> orderNo) {
        return new Watcher(name, (ServerCallStreamObserver<OrderEvent>) answer, orderNo, feed, stored);
    }

    /** The running transaction knows more about an order than the database. */
    private OrderEvent present(OrderEvent order) {
        return feed.running(order.getOrderNo())
                .map(running -> running.at(feed.now(), stored))
                .orElse(order);
    }

    @Override
    public void endCalls() {
        feed.endWatchers();
    }
}
