package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.samples.data.OrderFile;
import io.coordkit.samples.proto.CancelKind;
import io.coordkit.samples.proto.OrderState;
import io.coordkit.samples.proto.PlaceOrderReply;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TooLate;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Places small orders one after the other, until it is closed. An order that fails is sent again. */
final class Customers implements AutoCloseable {
    private static final int THREADS = 2;
    private static final int PRODUCTS = 50;
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);

    private final OrderClient client;
    private final String prefix;
    private final AtomicInteger last = new AtomicInteger();
    private final ConcurrentMap<String, PlaceOrderReply> answers = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, Duration> failedFor = new ConcurrentHashMap<>();
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(THREADS);

    Customers(OrderClient client, String prefix) {
        this.client = client;
        this.prefix = prefix;
        for (int thread = 0; thread < THREADS; thread++) {
            var _ = threads.scheduleWithFixedDelay(this::order, 0, PAUSE.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void order() {
        int number = last.incrementAndGet();
        String sku = String.format(Locale.ROOT, "SKU-%03d", 1 + number % PRODUCTS);
        OrderFile.Order order = new OrderFile.Order(prefix + number, "ann", Map.of(sku, 1L));
        long began = System.nanoTime();
        PlaceOrderReply answer = null;
        while (answer == null) {
            answer = place(order, began);
        }
        answers.put(order.orderNo(), answer);
    }

    private @Nullable PlaceOrderReply place(OrderFile.Order order, long began) {
        try {
            return client.place(order);
        } catch (StatusRuntimeException e) {
            failedFor.put(order.orderNo(), Duration.ofNanos(System.nanoTime() - began));
            return null;
        }
    }

    /** Waits until some more orders were answered. Expects that no order was cancelled. */
    void awaitMore(int orders) {
        int wanted = answers.size() + orders;
        Patiently.await(
                orders + " more orders",
                MAX_WAIT,
                () -> answers.size() >= wanted || !cancelled().isEmpty());
        assertNoneCancelled();
    }

    /** Tells an order that has missed its time limit from one that was wrongly cancelled. */
    private void assertNoneCancelled() {
        Map<String, CancelKind> cancelled = cancelled();
        if (cancelled.containsValue(CancelKind.TIMED_OUT) || cancelled.containsValue(CancelKind.BUSY)) {
            throw new TooLate("Orders were not placed in time: " + cancelled, null);
        }
        assertThat(cancelled).isEmpty();
    }

    private Map<String, CancelKind> cancelled() {
        Map<String, CancelKind> cancelled = new TreeMap<>();
        answers.forEach((order, answer) -> {
            if (answer.getState() != OrderState.ORDER_CONFIRMED) {
                cancelled.put(order, answer.getCancelKind());
            }
        });
        return cancelled;
    }

    /** Ends the orders. Expects that none was cancelled, and that none has failed for longer than the given time. */
    Set<String> assertPlaced(Duration longestFailure) {
        close();
        assertNoneCancelled();
        assertThat(answers).as("orders with an answer").hasSize(last.get());
        assertThat(failedFor)
                .allSatisfy((order, time) -> assertThat(time).as(order).isLessThan(longestFailure));
        return answers.keySet();
    }

    @Override
    public void close() {
        threads.shutdown();
        try {
            assertThat(threads.awaitTermination(MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        } catch (InterruptedException e) {
            threads.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
