package io.coordkit.samples.order;

import io.coordkit.samples.proto.InventoryAuditRequest;
import io.coordkit.samples.proto.InventoryGrpc;
import io.coordkit.samples.proto.Line;
import io.coordkit.samples.proto.ListBasketUnitsRequest;
import io.coordkit.samples.proto.OrderAudit;
import io.coordkit.samples.proto.OrderRecord;
import io.coordkit.samples.proto.StockRoomGrpc;
import io.coordkit.samples.service.IdJournal;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.TxnStatus;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.transaction.TransactionIsolationLevel;

/** Waits for unfinished transactions, then reads the contents of both databases. Thread-safe. */
final class OrderAuditor {
    private static final int ROWS_PER_PART = 1_000;
    private static final int MAX_UNFINISHED = 100;
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final Duration INVENTORY_PAUSE = Duration.ofMillis(200);
    private static final Duration COUNTERS_TIMEOUT = Duration.ofSeconds(60);
    /** Long enough to read millions of rows from the inventory service. */
    private static final Duration ROWS_TIMEOUT = Duration.ofMinutes(5);

    private final OrderStore store;
    private final TxnService transactions;
    private final InventoryGrpc.InventoryBlockingStub inventory;
    private final StockRoomGrpc.StockRoomBlockingStub stockRoom;
    private final LongSupplier nanos;

    OrderAuditor(OrderStore store, TxnService transactions, Channel inventory, LongSupplier nanos) {
        this.store = store;
        this.transactions = transactions;
        this.inventory = InventoryGrpc.newBlockingStub(inventory).withWaitForReady();
        this.stockRoom = StockRoomGrpc.newBlockingStub(inventory).withWaitForReady();
        this.nanos = nanos;
    }

    /**
     * Waits until there are no unfinished transactions, no orders without an outcome, no stock that is reserved for
     * orders, and no prepared branches at the inventory service. Returns after {@code maxWait} in any case.
     */
    void drain(Duration maxWait) throws InterruptedException {
        long began = nanos.getAsLong();
        while (nanos.getAsLong() - began < maxWait.toNanos()
                && isBusy(store, () -> !transactions.unfinished(1).isEmpty())) {
            Thread.sleep(PAUSE.toMillis());
        }
        while (nanos.getAsLong() - began < maxWait.toNanos() && inventoryHasReservations()) {
            Thread.sleep(INVENTORY_PAUSE.toMillis());
        }
    }

    /**
     * Whether an order or a transaction is unfinished. The orders must be read first. A resumed order can commit between
     * the two reads, and its transaction is in the log only from its decision on.
     */
    static boolean isBusy(OrderStore store, BooleanSupplier hasUnfinishedTransactions) {
        return store.hasOpen() || hasUnfinishedTransactions.getAsBoolean();
    }

    private boolean inventoryHasReservations() {
        AtomicBoolean reserved = new AtomicBoolean();
        try {
            Map<String, Long> inBaskets = basketUnits();
            inventory
                    .withDeadlineAfter(COUNTERS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .audit(InventoryAuditRequest.newBuilder()
                            .setCountersOnly(true)
                            .build())
                    .forEachRemaining(part -> {
                        if (part.getInDoubt() > 0
                                || part.getProductsList().stream()
                                        .anyMatch(product ->
                                                product.getReserved() > inBaskets.getOrDefault(product.getSku(), 0L))) {
                            reserved.set(true);
                        }
                    });
            return reserved.get();
        } catch (StatusRuntimeException e) {
            return true;
        }
    }

    /** The units in open baskets, by SKU. Customers may keep them for long, so the audit does not wait for them. */
    private Map<String, Long> basketUnits() {
        try {
            return stockRoom
                    .withDeadlineAfter(COUNTERS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .listBasketUnits(ListBasketUnitsRequest.getDefaultInstance())
                    .getLinesList()
                    .stream()
                    .collect(Collectors.toMap(Line::getSku, Line::getQuantity));
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
                return Map.of(); // the inventory service could not create the tables for baskets
            }
            throw e;
        }
    }

    /** Reads all data and passes it to the consumer in parts. */
    void read(Consumer<OrderAudit> parts) {
        parts.accept(OrderAudit.newBuilder()
                .addAllUnfinishedGids(transactions.unfinished(MAX_UNFINISHED).stream()
                        .map(TxnStatus::gid)
                        .toList())
                .build());
        store.jdbi().useTransaction(TransactionIsolationLevel.REPEATABLE_READ, handle -> {
            parts.accept(OrderAudit.newBuilder()
                    .addIds(IdJournal.audit(handle, OrderPlacer.ID_TAG, "orders", "order_id"))
                    .build());
            orders(handle, parts);
        });
        inventory
                .withDeadlineAfter(ROWS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .audit(InventoryAuditRequest.getDefaultInstance())
                .forEachRemaining(part ->
                        parts.accept(OrderAudit.newBuilder().setInventory(part).build()));
    }

    /** Reads the orders by order number in parts, so that the memory does not grow with the database. */
    private static void orders(Handle handle, Consumer<OrderAudit> parts) {
        String last = "";
        while (true) {
            List<OrderRecord.Builder> orders = handle.createQuery(
                            "SELECT * FROM orders WHERE order_no > ? ORDER BY order_no LIMIT " + ROWS_PER_PART)
                    .bind(0, last)
                    .map((row, context) -> order(row))
                    .list();
            if (orders.isEmpty()) {
                return;
            }
            String next = orders.get(orders.size() - 1).getOrderNo();
            Map<String, List<Line>> lines = lines(handle, last, next);
            OrderAudit.Builder part = OrderAudit.newBuilder();
            orders.forEach(
                    order -> part.addOrders(order.addAllLines(lines.getOrDefault(order.getOrderNo(), List.of()))));
            parts.accept(part.build());
            last = next;
        }
    }

    /** Reads the lines of the orders after {@code from}, up to and including {@code to}. */
    private static Map<String, List<Line>> lines(Handle handle, String from, String to) {
        return handle.createQuery(
                        "SELECT order_no, sku, quantity FROM order_lines WHERE order_no > ? AND order_no <= ?")
                .bind(0, from)
                .bind(1, to)
                .map((row, context) -> Map.entry(
                        row.getString("order_no"),
                        Line.newBuilder()
                                .setSku(row.getString("sku"))
                                .setQuantity(row.getLong("quantity"))
                                .build()))
                .collect(Collectors.groupingBy(
                        Map.Entry::getKey, Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
    }

    private static OrderRecord.Builder order(ResultSet row) throws SQLException {
        return OrderRecord.newBuilder()
                .setOrderNo(row.getString("order_no"))
                .setOrderId(row.getLong("order_id"))
                .setGid(row.getString("gid"))
                .setState(OrderStore.state(row))
                .setReason(row.getString("reason").isBlank() ? "" : "recorded")
                .setAmountCents(row.getLong("amount_cents"));
    }
}
