package io.coordkit.samples.gateway;

import io.coordkit.samples.proto.OrderEvent;
import io.coordkit.samples.proto.OrderEventsGrpc;
import io.coordkit.samples.proto.WatchOrdersRequest;
import io.grpc.Context.CancellableContext;
import io.grpc.stub.StreamObserver;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.javalin.http.HttpStatus;
import io.javalin.http.sse.SseClient;
import io.javalin.http.sse.SseHandler;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Sends the events of all orders as server-sent events. An event {@code order} has an {@link OrderEvent}. If the order
 * service fails, an event {@code problem} follows, and the stream ends. Browsers then connect again by themselves.
 * Thread-safe.
 */
final class OrderStream implements AutoCloseable {
    private static final int DEFAULT_LATEST = 20;
    private static final int MAX_LATEST = 100;
    private static final int PING_SECONDS = 15;

    private final OrderEventsGrpc.OrderEventsStub events;
    private final Set<SseClient> readers = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService pings = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "gateway-pings");
        thread.setDaemon(true);
        return thread;
    });

    OrderStream(Services services) {
        this.events = OrderEventsGrpc.newStub(services.order());
        // Only a write shows that a reader has gone without a word.
        var unusedEndsWithTheThread = pings.scheduleWithFixedDelay(
                () -> readers.forEach(OrderStream::ping), PING_SECONDS, PING_SECONDS, TimeUnit.SECONDS);
    }

    void add(Routes routes) {
        SseHandler stream = new SseHandler(this::open);
        routes.get("/api/orders/events", http -> {
            if (!Objects.requireNonNullElse(http.header("Accept"), "").contains("text/event-stream")) {
                throw Errors.refused(HttpStatus.NOT_ACCEPTABLE, "Send the header Accept: text/event-stream");
            }
            latest(http); // rejected before the stream begins
            if (http.method().equals(HandlerType.HEAD)) {
                http.contentType("text/event-stream");
            } else {
                stream.handle(http);
            }
        });
    }

    private static int latest(Context http) {
        String wanted = http.queryParam("latest");
        if (wanted == null) {
            return DEFAULT_LATEST;
        }
        if (!wanted.matches("[0-9]{1,3}") || Integer.parseInt(wanted) > MAX_LATEST) {
            throw Errors.refused(HttpStatus.BAD_REQUEST, "latest must be a number from 0 to " + MAX_LATEST);
        }
        return Integer.parseInt(wanted);
    }

    private void open(SseClient reader) {
        String requestId = RequestId.of(reader.ctx());
        WatchOrdersRequest request =
                WatchOrdersRequest.newBuilder().setLatest(latest(reader.ctx())).build();
        // This cancels the call even if the reader has gone before the call begins.
        CancellableContext whileRead = io.grpc.Context.current().withCancellation();
        reader.keepAlive();
        reader.onClose(() -> {
            readers.remove(reader);
            whileRead.cancel(null);
        });
        readers.add(reader);
        reader.sendComment("open");
        whileRead.run(() -> Services.tagged(events, requestId).watchOrders(request, new Forwarder(reader, requestId)));
    }

    private static void ping(SseClient reader) {
        if (!reader.terminated()) {
            reader.sendComment("ping");
        }
    }

    @Override
    public void close() {
        pings.shutdownNow();
        readers.forEach(SseClient::close);
    }

    /** Passes the events of one call to one reader. While the reader is slow, gRPC sends no more events. */
    private static final class Forwarder implements StreamObserver<OrderEvent> {
        private final SseClient reader;
        private final String requestId;

        Forwarder(SseClient reader, String requestId) {
            this.reader = reader;
            this.requestId = requestId;
        }

        @Override
        public void onNext(OrderEvent event) {
            send("order", Json.text(event));
        }

        @Override
        public void onError(Throwable failure) {
            send("problem", Errors.text(failure, requestId));
            reader.close();
        }

        private void send(String event, String json) {
            if (!reader.terminated()) {
                reader.sendEvent(event, json);
            }
        }

        @Override
        public void onCompleted() {
            reader.close();
        }
    }
}
