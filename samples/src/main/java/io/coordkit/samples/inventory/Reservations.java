package io.coordkit.samples.inventory;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockLostException;
import io.coordkit.samples.inventory.basket.Baskets;
import io.coordkit.samples.proto.Line;
import io.coordkit.samples.proto.ReserveRequest;
import io.coordkit.samples.service.JournaledIds;
import io.coordkit.samples.service.RefusalCodes;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.sql.SqlFence;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.tcc.ConfirmList;
import io.coordkit.txn.tcc.StepContext;
import io.coordkit.txn.tcc.TccListSteps;
import io.coordkit.txn.twophase.XaStep;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.statement.PreparedBatch;
import org.jspecify.annotations.Nullable;

/**
 * The inventory's part of an order. All products are changed in the same sorted order, which avoids deadlocks.
 * Thread-safe.
 *
 * <p>The participant holds the locks of all products of the order around the try; see {@link #locks}.
 *
 * <p>Try checks the fencing token of each product's lock and reserves the quantity. If the customer has a basket for
 * this order, its units are used first.
 *
 * <p>Confirm and cancel run after these locks were released. Other orders may have changed the products since, with
 * newer tokens. So confirm and cancel use neither locks nor tokens. This is safe, because they only complete or undo
 * the reservations of their own branch.
 */
final class Reservations implements TccListSteps<ReserveRequest, Void> {
    /** The tag for the ids of reservation rows. */
    static final String ID_TAG = "reservation";

    /** The beginning of the names of all product locks. */
    static final String LOCK_PREFIX = "product:";

    private static final String SELL =
            "UPDATE products SET reserved = reserved - :quantity, sold = sold + :quantity WHERE sku = :sku";

    private final SqlFence fence;
    private final JournaledIds ids;
    private final boolean hasBaskets;

    /**
     * @param era the era of the lock store, see {@link SqlFence}
     * @param ids the ids of reservation rows
     * @param hasBaskets whether the database has the tables of {@link StockRoomTables}
     */
    Reservations(int era, JournaledIds ids, boolean hasBaskets) {
        this.fence = new SqlFence("products", "sku", era);
        this.ids = ids;
        this.hasBaskets = hasBaskets;
    }

    /** The names of the locks that the participant acquires before the try, and releases after its commit. */
    static List<String> locks(ReserveRequest request) {
        if (request.getLinesCount() == 0) {
            throw new RefusedException("the ReserveRequest has no lines");
        }
        return request.getLinesList().stream()
                .map(line -> LOCK_PREFIX + line.getSku())
                .toList();
    }

    @Override
    public @Nullable Void onTry(StepContext step, ReserveRequest request) throws SQLException {
        if (DatabaseKind.of(step.connection()) == DatabaseKind.H2) {
            requireStock(step.handle(), request);
        }
        take(step.handle(), step.call(), step::hold, request, "RESERVED", "reserved");
        return null;
    }

    /**
     * Refuses an order for which the stock is too low, before any product's row is locked. A later refusal would roll
     * back while a confirm may wait for that row, and H2 can then lose the change of the confirm.
     */
    private void requireStock(Handle handle, ReserveRequest request) {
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

    /**
     * Sells the products without a reservation. This is for two-phase and three-phase commit, where the database itself
     * can roll the sale back until the decision.
     */
    void sell(XaStep step, ReserveRequest request) throws SQLException {
        take(step.handle(), step.call(), step::hold, request, "SOLD", "sold");
    }

    private void take(
            Handle handle,
            BranchCall call,
            Function<String, Hold> holds,
            ReserveRequest request,
            String state,
            String counter)
            throws SQLException {
        // Before any product's row is locked, because the ids may need a commit on another connection.
        PrimitiveIterator.OfLong rowIds =
                Arrays.stream(ids.next(request.getLinesCount())).iterator();
        for (Line line : request.getLinesList()) {
            enter(handle, line.getSku(), holds.apply(LOCK_PREFIX + line.getSku()));
        }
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

    private void enter(Handle handle, String sku, Hold hold) throws SQLException {
        if (fence.enter(handle.getConnection(), sku, hold)) {
            return;
        }
        if (handle.createQuery("SELECT COUNT(*) FROM products WHERE sku = ?")
                        .bind(0, sku)
                        .mapTo(int.class)
                        .one()
                == 0) {
            throw new RefusedException("unknown product " + sku);
        }
        throw new LockLostException(hold.name(), "a newer owner has already changed product " + sku, null);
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

    @Override
    public void onConfirm(StepContext step, ReserveRequest request, @Nullable Void none) {
        mark(step.handle(), List.of(step.call()), "SOLD");
        ofEach(step.handle(), request.getLinesList(), SELL);
    }

    /** Changes each product only once, however many of the orders have it. */
    @Override
    public void onConfirmList(ConfirmList<ReserveRequest, Void> list) {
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

    @Override
    public void onCancel(StepContext step, ReserveRequest request, @Nullable Void none) {
        mark(step.handle(), List.of(step.call()), "CANCELLED");
        ofEach(
                step.handle(),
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
