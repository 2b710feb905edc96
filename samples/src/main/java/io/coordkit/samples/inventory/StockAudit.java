package io.coordkit.samples.inventory;

import io.coordkit.samples.inventory.basket.Baskets;
import io.coordkit.samples.proto.InventoryAudit;
import io.coordkit.samples.proto.ProductAudit;
import io.coordkit.samples.proto.ReservationAudit;
import io.coordkit.samples.proto.ReservationState;
import io.coordkit.samples.service.IdJournal;
import java.sql.DatabaseMetaData;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.transaction.TransactionIsolationLevel;

/** Reads the inventory's data for the ledger in one database snapshot. Thread-safe. */
final class StockAudit {
    private static final int ROWS_PER_PART = 1_000;

    private final Jdbi jdbi;
    private final IntSupplier inDoubt;
    private final boolean hasBaskets;

    StockAudit(Jdbi jdbi, IntSupplier inDoubt, boolean hasBaskets) {
        this.jdbi = jdbi;
        this.inDoubt = inDoubt;
        this.hasBaskets = hasBaskets;
    }

    /** Reads all data and passes it to the consumer in parts. */
    void read(Consumer<InventoryAudit> parts) {
        jdbi.useHandle(connection -> connection.useTransaction(snapshot(connection), handle -> {
            Map<String, Long> reserved = sums(handle, ReservationState.RESERVED);
            if (hasBaskets) {
                Baskets.sums(handle).forEach((sku, units) -> reserved.merge(sku, units, Long::sum));
            }
            Map<String, Long> sold = sums(handle, ReservationState.SOLD);
            InventoryAudit.Builder first = InventoryAudit.newBuilder()
                    .addIds(IdJournal.audit(handle, Reservations.ID_TAG, "reservations", "reservation_id"));
            products(handle)
                    .forEach(product ->
                            first.addProducts(product.setReservedRows(reserved.getOrDefault(product.getSku(), 0L))
                                    .setSoldRows(sold.getOrDefault(product.getSku(), 0L))));
            parts.accept(first.build());
            reservations(handle, parts);
        }));
    }

    /** The isolation level at which all queries read the same state. On H2, a lower level is exact only per table. */
    private static TransactionIsolationLevel snapshot(Handle handle) {
        return handle.queryMetadata(DatabaseMetaData::getDatabaseProductName).equals("H2")
                ? TransactionIsolationLevel.SERIALIZABLE
                : TransactionIsolationLevel.REPEATABLE_READ;
    }

    /** Reads only the products with their counters, and the number of prepared branches that wait for an outcome. */
    void readCounters(Consumer<InventoryAudit> parts) {
        InventoryAudit.Builder counters = InventoryAudit.newBuilder().setInDoubt(inDoubt.getAsInt());
        jdbi.useHandle(handle -> products(handle).forEach(counters::addProducts));
        parts.accept(counters.build());
    }

    /**
     * The total quantity of the reservations in a state, by SKU. A single query for all products reads each row only
     * once.
     */
    private static Map<String, Long> sums(Handle handle, ReservationState state) {
        return handle.createQuery(
                        "SELECT sku, SUM(quantity) AS quantity FROM reservations WHERE state = ? GROUP BY sku")
                .bind(0, state.name())
                .map((row, context) -> Map.entry(row.getString("sku"), row.getLong("quantity")))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static List<ProductAudit.Builder> products(Handle handle) {
        return handle.createQuery("SELECT * FROM products ORDER BY sku")
                .map((row, context) -> ProductAudit.newBuilder()
                        .setSku(row.getString("sku"))
                        .setPriceCents(row.getLong("price_cents"))
                        .setInitial(row.getLong("initial"))
                        .setAvailable(row.getLong("available"))
                        .setReserved(row.getLong("reserved"))
                        .setSold(row.getLong("sold"))
                        .setFenceToken(row.getLong("fence_token")))
                .list();
    }

    /** Reads the rows by ID in parts, so that the memory does not grow with the database. */
    private static void reservations(Handle handle, Consumer<InventoryAudit> parts) {
        long last = Long.MIN_VALUE;
        while (true) {
            List<ReservationAudit> part = handle.createQuery("SELECT * FROM reservations WHERE reservation_id > ?"
                            + " ORDER BY reservation_id LIMIT " + ROWS_PER_PART)
                    .bind(0, last)
                    .map((row, context) -> ReservationAudit.newBuilder()
                            .setReservationId(row.getLong("reservation_id"))
                            .setGid(row.getString("gid"))
                            .setOrderNo(row.getString("order_no"))
                            .setSku(row.getString("sku"))
                            .setQuantity(row.getLong("quantity"))
                            .setPriceCents(row.getLong("price_cents"))
                            .setState(ReservationState.valueOf(row.getString("state")))
                            .build())
                    .list();
            if (part.isEmpty()) {
                return;
            }
            parts.accept(InventoryAudit.newBuilder().addAllReservations(part).build());
            last = part.get(part.size() - 1).getReservationId();
        }
    }
}
