package io.coordkit.samples.inventory.basket;

import io.coordkit.samples.data.Keys;
import io.coordkit.samples.data.ProductFile;
import io.coordkit.samples.proto.Line;
import io.coordkit.samples.service.Shown;
import io.coordkit.samples.service.Tables;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;

/**
 * The units in the baskets of customers. They count as reserved.
 *
 * <p>Each row has a time until which the units stay in the basket. While its call is open, the service extends that
 * time. So if the service dies, another one gives the units back a minute later.
 *
 * <p>Each change of a basket first locks the row of the product, and changes only one product in its database
 * transaction. So it cannot cause a deadlock with an order. Thread-safe.
 */
public final class Baskets {
    /** How long the units stay in a basket after its last extension. */
    static final Duration KEPT = Duration.ofMinutes(1);

    /** How many baskets one statement extends. One statement for each could last longer than {@link #KEPT}. */
    private static final int EXTENDED_TOGETHER = 500;

    private static final int MAX_EXPIRED = 1_000;

    private record Row(String basket, String sku, long quantity) {}

    private final Jdbi jdbi;
    private final InstantSource clock;

    private Baskets(Jdbi jdbi, InstantSource clock) {
        this.jdbi = jdbi;
        this.clock = clock;
    }

    /** Opens the baskets in the database of the products, and creates the missing table. */
    public static Baskets in(DataSource database, InstantSource clock) {
        Tables.ensure(database, Baskets.class, "baskets");
        return new Baskets(Jdbi.create(database), clock);
    }

    /** The contents of a basket, sorted by SKU. */
    public List<Line> lines(String basket) {
        return rows("basket_id = ?", basket).stream()
                .map(row -> Line.newBuilder()
                        .setSku(row.sku())
                        .setQuantity(row.quantity())
                        .build())
                .toList();
    }

    /**
     * Sets the quantity of a product in a basket.
     *
     * @return why the basket is unchanged; empty if the change was made
     */
    public Optional<String> set(String basket, String sku, long quantity) {
        return jdbi.inTransaction(handle -> {
            Optional<Long> available = Keys.isKey(sku, ProductFile.MAX_SKU) ? lock(handle, sku) : Optional.empty();
            if (available.isEmpty()) {
                return Optional.of("unknown sku " + Shown.quoted(sku));
            }
            long before = handle.createQuery("SELECT quantity FROM baskets WHERE basket_id = ? AND sku = ?")
                    .bind(0, basket)
                    .bind(1, sku)
                    .mapTo(long.class)
                    .findOne()
                    .orElse(0L);
            if (quantity - before > available.get()) {
                return Optional.of("out of stock: " + sku + "; " + (available.get() + before) + " are left");
            }
            move(handle, sku, quantity - before);
            if (before > 0) {
                handle.execute("DELETE FROM baskets WHERE basket_id = ? AND sku = ?", basket, sku);
            }
            if (quantity > 0) {
                handle.execute(
                        "INSERT INTO baskets (basket_id, sku, quantity, order_no, kept_until) VALUES (?, ?, ?, '', ?)",
                        basket,
                        sku,
                        quantity,
                        keptUntil());
            }
            return Optional.empty();
        });
    }

    /** Keeps the units of a basket for an order, for one minute. */
    public void keepFor(String basket, String orderNo) {
        jdbi.useHandle(handle -> handle.execute(
                "UPDATE baskets SET order_no = ?, kept_until = ? WHERE basket_id = ?", orderNo, keptUntil(), basket));
    }

    /** Extends the time of open baskets. */
    public void extend(Collection<String> baskets) {
        List<String> all = List.copyOf(baskets);
        jdbi.useHandle(handle -> {
            for (int from = 0; from < all.size(); from += EXTENDED_TOGETHER) {
                handle.createUpdate("UPDATE baskets SET kept_until = :until WHERE basket_id IN (<baskets>)")
                        .bind("until", keptUntil())
                        .bindList("baskets", all.subList(from, Math.min(all.size(), from + EXTENDED_TOGETHER)))
                        .execute();
            }
        });
    }

    /** Gives back all units of a basket. */
    public void giveBack(String basket) {
        rows("basket_id = ?", basket).forEach(row -> giveBack(row, Long.MAX_VALUE));
    }

    /** Gives back the units of baskets whose time is over. Leaves some for the next call if there are very many. */
    public void giveBackExpired() {
        long now = clock.millis();
        rows("kept_until < ?", now).stream().limit(MAX_EXPIRED).forEach(row -> giveBack(row, now));
    }

    private void giveBack(Row row, long expiredBefore) {
        jdbi.useTransaction(handle -> {
            lock(handle, row.sku());
            giveBack(handle, row, expiredBefore);
        });
    }

    /**
     * Gives back the units that a basket holds for an order, in the database transaction that reserves them for the
     * order. No other order can take them in between. Units of other products stay in the basket until its time is
     * over.
     *
     * @param handle a transaction that has locked the rows of these products
     */
    public static void giveBackFor(Handle handle, String orderNo, Set<String> skus) {
        if (orderNo.isEmpty()) { // as in the rows of baskets that are for no order
            return;
        }
        rows(handle, "order_no = ?", orderNo).stream()
                .filter(row -> skus.contains(row.sku()))
                .forEach(row -> giveBack(handle, row, Long.MAX_VALUE));
    }

    /** Whether a basket holds units for this order. */
    public static boolean holdUnitsFor(Handle handle, String orderNo) {
        return !orderNo.isEmpty() && !rows(handle, "order_no = ?", orderNo).isEmpty();
    }

    /** The units in all baskets, by SKU. */
    public static Map<String, Long> sums(Handle handle) {
        return handle.createQuery("SELECT sku, SUM(quantity) AS quantity FROM baskets GROUP BY sku")
                .map((row, context) -> Map.entry(row.getString("sku"), row.getLong("quantity")))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    Map<String, Long> sums() {
        return jdbi.withHandle(Baskets::sums);
    }

    private static void giveBack(Handle handle, Row row, long expiredBefore) {
        int deleted = handle.execute(
                "DELETE FROM baskets WHERE basket_id = ? AND sku = ? AND quantity = ? AND kept_until < ?",
                row.basket(),
                row.sku(),
                row.quantity(),
                expiredBefore);
        if (deleted == 1) { // otherwise, the units were given back in the meantime, or the time was extended
            move(handle, row.sku(), -row.quantity());
        }
    }

    /** Moves units from the free stock into a basket, or back if the number is negative. */
    private static void move(Handle handle, String sku, long units) {
        handle.execute(
                "UPDATE products SET available = available - ?, reserved = reserved + ? WHERE sku = ?",
                units,
                units,
                sku);
    }

    /** Locks the row of a product, and returns the free stock; empty if there is no such product. */
    private static Optional<Long> lock(Handle handle, String sku) {
        return handle.createQuery("SELECT available FROM products WHERE sku = ? FOR UPDATE")
                .bind(0, sku)
                .mapTo(Long.class)
                .findOne();
    }

    private long keptUntil() {
        return clock.millis() + KEPT.toMillis();
    }

    private List<Row> rows(String condition, Object value) {
        return jdbi.withHandle(handle -> rows(handle, condition, value));
    }

    private static List<Row> rows(Handle handle, String condition, Object value) {
        return handle.createQuery(
                        "SELECT basket_id, sku, quantity FROM baskets WHERE " + condition + " ORDER BY sku, basket_id")
                .bind(0, value)
                .map((row, context) ->
                        new Row(row.getString("basket_id"), row.getString("sku"), row.getLong("quantity")))
                .list();
    }
}
