package io.coordkit.samples.inventory;

import io.coordkit.samples.inventory.basket.Baskets;
import io.coordkit.samples.proto.Line;
import io.coordkit.samples.proto.ReserveRequest;
import io.coordkit.samples.service.RefusalCodes;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.tcc.ConfirmList;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.statement.PreparedBatch;

/**
 * The SQL of the inventory's part of an order. All products are changed in the same sorted order, which avoids
 * deadlocks. If the customer has a basket for the order, its units are used first. Thread-safe.
 */
final class Reservations {
    /** The tag for the IDs of reservation rows. */
    static final String ID_TAG = "reservation";

    /** The beginning of the names of all product locks. */
    static final String LOCK_PREFIX = "product:";

    private static final String SELL =
            "UPDATE products SET reserved = reserved - :quantity, sold = sold + :quantity WHERE sku = :sku";

    private final boolean hasBaskets;

    /** @param hasBaskets whether the database has the tables of {@link StockRoomTables} */
    Reservations(boolean hasBaskets) {
        this.hasBaskets = hasBaskets;
    }

    static String lockName(Line line) {
        return LOCK_PREFIX + line.getSku();
    }

    /**
     * On H2, refuses an order for which the stock is too low, before any product's row is locked. A later refusal would
     * roll back while a confirm may wait for that row, and H2 can then lose the change of the confirm.
     */
    void refuseEarly(Handle handle, ReserveRequest request) throws SQLException {
        if (DatabaseKind.of(handle.getConnection()) != DatabaseKind.H2) {
            return;
        }
        for (Line line : request.getLinesList()) {
            boolean tooLow = handle.select(
                            "SELECT 1 FROM products WHERE sku = ? AND available < ?", line.getSku(), line.getQuantity())
                    .mapTo(int.class)
                    .findOne()
                    .isPresent();
            if (tooLow && !(hasBaskets && Baskets.holdUnitsFor(handle, request.getOrderNo()))) {
                throw outOfStock(line);
            }
        }
    }

    private static RefusedException outOfStock(Line line) {
        return new RefusedException(RefusalCodes.OUT_OF_STOCK, "out of stock: " + line.getSku());
    }

    /** @param ids one for each line */
    void reserve(Handle handle, BranchCall call, ReserveRequest request, long[] ids) {
        take(handle, call, request, ids, "RESERVED", "reserved");
    }

    /** As {@link #reserve}, but sells the products at once. */
    void sell(Handle handle, BranchCall call, ReserveRequest request, long[] ids) {
        take(handle, call, request, ids, "SOLD", "sold");
    }

    private void take(
            Handle handle, BranchCall call, ReserveRequest request, long[] ids, String state, String counter) {
        PrimitiveIterator.OfLong rowIds = Arrays.stream(ids).iterator();
        if (hasBaskets) {
            Baskets.giveBackFor(
                    handle,
                    request.getOrderNo(),
                    request.getLinesList().stream().map(Line::getSku).collect(Collectors.toSet()));
        }
        PreparedBatch rows = handle.prepareBatch(
                "INSERT INTO reservations (reservation_id, gid, branch, order_no, sku, quantity, price_cents, state)"
                        + " SELECT ?, ?, ?, ?, sku, ?, price_cents, ? FROM products WHERE sku = ?");
        count(handle, request.getLinesList(), counter);
        for (Line line : request.getLinesList()) {
            rows.add(
                    rowIds.nextLong(),
                    call.gid(),
                    call.branch(),
                    request.getOrderNo(),
                    line.getQuantity(),
                    state,
                    line.getSku());
        }
        rows.execute();
    }

    void requireProduct(Handle handle, String sku) {
        if (handle.createQuery("SELECT COUNT(*) FROM products WHERE sku = ?")
                        .bind(0, sku)
                        .mapTo(int.class)
                        .one()
                == 0) {
            throw new RefusedException("unknown product " + sku);
        }
    }

    private static void count(Handle handle, List<Line> lines, String counter) {
        int[] updated = ofEach(
                handle,
                lines,
                "UPDATE products SET available = available - :quantity, " + counter + " = " + counter
                        + " + :quantity WHERE sku = :sku AND available >= :quantity");
        for (int i = 0; i < updated.length; i++) {
            if (updated[i] == 0) {
                throw outOfStock(lines.get(i));
            }
        }
    }

    /** Runs an update for each line, and returns the numbers of changed rows. */
    private static int[] ofEach(Handle handle, List<Line> lines, String update) {
        PreparedBatch batch = handle.prepareBatch(update);
        lines.forEach(line -> batch.bind("quantity", line.getQuantity())
                .bind("sku", line.getSku())
                .add());
        return batch.execute();
    }

    void confirm(Handle handle, BranchCall call, ReserveRequest request) {
        mark(handle, List.of(call), "SOLD");
        ofEach(handle, request.getLinesList(), SELL);
    }

    /** Changes each product only once, however many of the orders have it. */
    void confirmAll(ConfirmList<ReserveRequest, Void> list) {
        mark(list.handle(), list.items().stream().map(ConfirmList.Item::call).toList(), "SOLD");
        SortedMap<String, Line> sums = new TreeMap<>();
        for (ReserveRequest request : list.requests()) {
            request.getLinesList().forEach(line -> sums.merge(line.getSku(), line, Reservations::sum));
        }
        ofEach(list.handle(), List.copyOf(sums.values()), SELL);
    }

    private static Line sum(Line one, Line other) {
        return one.toBuilder()
                .setQuantity(Math.addExact(one.getQuantity(), other.getQuantity()))
                .build();
    }

    void cancel(Handle handle, BranchCall call, ReserveRequest request) {
        mark(handle, List.of(call), "CANCELLED");
        ofEach(
                handle,
                request.getLinesList(),
                "UPDATE products SET reserved = reserved - :quantity, available = available + :quantity"
                        + " WHERE sku = :sku");
    }

    /** The reservations of a branch are exactly the lines of its request, so they need not be read. */
    private static void mark(Handle handle, List<BranchCall> calls, String state) {
        PreparedBatch batch = handle.prepareBatch(
                "UPDATE reservations SET state = ? WHERE gid = ? AND branch = ? AND state = 'RESERVED'");
        calls.forEach(call -> batch.add(state, call.gid(), call.branch()));
        batch.execute();
    }
}
