package io.coordkit.samples.order.events;

import io.coordkit.samples.calls.CallFailure;
import io.coordkit.samples.proto.OrderEvent;
import io.coordkit.samples.proto.OrderState;
import io.coordkit.samples.service.Answers;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/**
 * The call of one watcher. Events wait here while the network or the caller is slow. If too many wait, the call fails,
 * because otherwise one slow caller could use up the memory. All methods run on the thread of the feed.
 */
final class Watcher {
    private static final int MAX_WAITING = 10_000;
    static final Set<OrderState> LAST = Set.of(OrderState.ORDER_CONFIRMED, OrderState.ORDER_CANCELLED);

    private final String name;
    private final ServerCallStreamObserver<OrderEvent> call;
    private final Optional<String> orderNo;
    private final OrderFeed feed;
    private final StoredOrders stored;
    private final Queue<OrderEvent> waiting = new ArrayDeque<>();
    private OrderState sent = OrderState.ORDER_STATE_UNSPECIFIED;
    private boolean complete;
    private boolean ended;

    /** @param orderNo the order to watch; empty to watch all orders */
    Watcher(
            String name,
            ServerCallStreamObserver<OrderEvent> call,
            Optional<String> orderNo,
            OrderFeed feed,
            StoredOrders stored) {
        this.name = name;
        this.call = call;
        this.orderNo = orderNo;
        this.feed = feed;
        this.stored = stored;
        call.setOnCancelHandler(() -> feed.execute(this::leave));
        call.setOnReadyHandler(() -> feed.execute(this::flush));
    }

    /** Sends the event for a change, if this call watches the order. */
    void changed(OrderProgress order, long millis) {
        if (orderNo.isPresent() && !orderNo.get().equals(order.orderNo())) {
            return;
        }
        attempt(() -> {
            send(order.at(millis, stored));
            if (orderNo.isPresent() && order.isFinished()) {
                complete();
            }
        });
    }

    /**
     * Sends the stored state of the watched order if it has changed, unless a transaction of this process places the
     * order. Another process may place it.
     */
    void readStored() {
        orderNo.filter(number -> !complete && feed.running(number).isEmpty())
                .ifPresent(number -> attempt(() -> stored.find(number).ifPresent(this::sendStored)));
    }

    private void sendStored(OrderEvent order) {
        if (order.getState() != sent) {
            send(order);
        }
        if (LAST.contains(order.getState())) {
            complete();
        }
    }

    /** Runs the work. If it fails, the call ends with the matching status. */
    void attempt(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            end(Answers.status(name, e));
        }
    }

    void send(OrderEvent event) {
        sent = event.getState();
        waiting.add(event);
        flush();
        if (waiting.size() > MAX_WAITING) {
            end(CallFailure.TOO_SLOW.status(
                    name + ": the caller reads too slowly, and " + MAX_WAITING + " events wait; call again"));
        }
    }

    /** Ends the call after the last waiting event. */
    void complete() {
        complete = true;
        flush();
    }

    void serviceEnds() {
        end(CallFailure.NO_ANSWER.status(name + ": the service is shutting down; call again"));
    }

    private void flush() {
        while (!ended && call.isReady() && !waiting.isEmpty()) {
            call.onNext(waiting.remove());
        }
        if (!ended && complete && waiting.isEmpty()) {
            leave();
            call.onCompleted();
        }
    }

    private void end(Status status) {
        if (!ended) {
            leave();
            call.onError(status.asRuntimeException());
        }
    }

    private void leave() {
        ended = true;
        feed.remove(this);
    }
}
