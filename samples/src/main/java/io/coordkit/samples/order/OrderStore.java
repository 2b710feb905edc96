package io.coordkit.samples.order;

import io.coordkit.samples.proto.CancelKind;
import io.coordkit.samples.proto.Line;
import io.coordkit.samples.proto.OrderState;
import io.coordkit.samples.service.AnswerException;
import io.coordkit.samples.service.Tables;
import io.coordkit.sql.SqlErrors;
import io.grpc.Status;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.text.Normalizer;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.JdbiException;
import org.jdbi.v3.core.statement.PreparedBatch;

/** The tables of the order service. Thread-safe. */
final class OrderStore {
    private static final int MAX_REASON = 1_000;
    private static final String POSTGRESQL_UNKNOWN_CHARACTER = "22P05";
    private static final int MYSQL_UNKNOWN_CHARACTER = 1366;

    private final Jdbi jdbi;
    private final boolean hasKinds;

    private OrderStore(Jdbi jdbi, boolean hasKinds) {
        this.jdbi = jdbi;
        this.hasKinds = hasKinds;
    }

    /** Opens the orders in a database. Creates missing tables, and adapts those of release 1. */
    static OrderStore in(DataSource database) {
        Tables.ensure(database, OrderStore.class, "orders", "order_lines");
        return new OrderStore(Jdbi.create(database), CancelKindColumn.ensure(database));
    }

    Optional<OrderRow> find(String orderNo) {
        return jdbi.withHandle(handle -> handle.createQuery("SELECT * FROM orders WHERE order_no = ?")
                .bind(0, orderNo)
                .map((row, context) -> row(row))
                .findOne());
    }

    /** The orders with the highest IDs, the oldest first. */
    List<OrderRow> latest(int count) {
        return jdbi.withHandle(handle -> handle.createQuery("SELECT * FROM (SELECT * FROM orders ORDER BY order_id DESC"
                        + " LIMIT ?) latest ORDER BY order_id")
                .bind(0, count)
                .map((row, context) -> row(row))
                .list());
    }

    /** The numbers of the orders in this state, sorted by order ID. */
    List<String> inState(String state) {
        return jdbi.withHandle(
                handle -> handle.select("SELECT order_no FROM orders WHERE state = ? ORDER BY order_id", state)
                        .mapTo(String.class)
                        .list());
    }

    /**
     * Whether any order has no outcome yet. With {@code EXISTS}, H2 would stop its search at the first order, and
     * continue it at the next call. It would then find orders that are no longer open.
     */
    boolean hasOpen() {
        return jdbi.withHandle(
                handle -> handle.createQuery("SELECT COUNT(*) > 0 FROM orders WHERE state IN ('PENDING', 'PLACING')")
                        .mapTo(boolean.class)
                        .one());
    }

    List<Line> lines(String orderNo) {
        return jdbi.withHandle(
                handle -> handle.createQuery("SELECT sku, quantity FROM order_lines WHERE order_no = ? ORDER BY sku")
                        .bind(0, orderNo)
                        .map((row, context) -> Line.newBuilder()
                                .setSku(row.getString("sku"))
                                .setQuantity(row.getLong("quantity"))
                                .build())
                        .list());
    }

    /**
     * Whether the stored order with this number has the same customer and lines. Unicode variants of a name are equal.
     */
    boolean has(NewOrder order) {
        Optional<String> customer =
                jdbi.withHandle(handle -> handle.createQuery("SELECT customer FROM orders WHERE order_no = ?")
                        .bind(0, order.orderNo())
                        .mapTo(String.class)
                        .findOne());
        return customer.map(OrderStore::composed).equals(Optional.of(composed(order.customer())))
                && lines(order.orderNo()).equals(order.lines());
    }

    /**
     * Stores an order as PENDING. The unique order number ensures that the order is placed once.
     *
     * @return false if the number already exists; nothing is stored then
     * @throws AnswerException INVALID_ARGUMENT, if the database cannot store the name of the customer
     */
    boolean claim(NewOrder order, long orderId) {
        try {
            jdbi.useTransaction(handle -> {
                handle.execute(
                        "INSERT INTO orders (order_no, order_id, gid, customer, state, reason, amount_cents)"
                                + " VALUES (?, ?, ?, ?, 'PENDING', '', ?)",
                        order.orderNo(),
                        orderId,
                        OrderRow.gid(order.orderNo()),
                        order.customer(),
                        order.amountCents());
                PreparedBatch lines =
                        handle.prepareBatch("INSERT INTO order_lines (order_no, sku, quantity) VALUES (?, ?, ?)");
                for (Line line : order.lines()) {
                    lines.add(order.orderNo(), line.getSku(), line.getQuantity());
                }
                lines.execute();
            });
            return true;
        } catch (JdbiException e) {
            if (SqlErrors.isDuplicateKey(e) && find(order.orderNo()).isPresent()) {
                return false;
            }
            if (hasUnknownCharacter(e)) {
                throw new AnswerException(
                        Status.Code.INVALID_ARGUMENT,
                        "customer has a character that the encoding of the database lacks, so nothing was placed");
            }
            throw e;
        }
    }

    /**
     * Cancels an order if it is still PENDING, because its own branch never ran or was rolled back. Otherwise the
     * cancel of that branch cancels the order.
     */
    void cancelIfPending(String orderNo, String reason, CancelKind kind) {
        jdbi.useHandle(handle -> cancel(handle, orderNo, "PENDING", reason, kind));
    }

    /** Changes the state of an order. Returns false if the order is not in the state {@code from}. */
    boolean move(Handle handle, String orderNo, String from, String to) {
        return handle.execute("UPDATE orders SET state = ? WHERE order_no = ? AND state = ?", to, orderNo, from) > 0;
    }

    /** Cancels an order if it is in the given state. */
    void cancel(Handle handle, String orderNo, String state, String reason, CancelKind kind) {
        handle.execute(
                "UPDATE orders SET state = 'CANCELLED', reason = ?" + (hasKinds ? ", cancel_kind = '" + kind + "'" : "")
                        + " WHERE order_no = ? AND state = ?",
                reason.length() <= MAX_REASON ? reason : reason.substring(0, MAX_REASON),
                orderNo,
                state);
    }

    private static boolean hasUnknownCharacter(JdbiException failure) {
        return failure.getCause() instanceof SQLException sql
                && (POSTGRESQL_UNKNOWN_CHARACTER.equals(sql.getSQLState())
                        || sql.getErrorCode() == MYSQL_UNKNOWN_CHARACTER);
    }

    private static String composed(String text) {
        return Normalizer.normalize(text, Normalizer.Form.NFC);
    }

    static OrderState state(ResultSet row) throws SQLException {
        String state = row.getString("state");
        return switch (state) {
            case "PENDING" -> OrderState.PENDING;
            case "PLACING" -> OrderState.PLACING;
            case "CONFIRMED" -> OrderState.ORDER_CONFIRMED;
            case "CANCELLED" -> OrderState.ORDER_CANCELLED;
            default -> throw new SQLException("Unknown state '" + state + "' of an order");
        };
    }

    private OrderRow row(ResultSet row) throws SQLException {
        return new OrderRow(
                row.getString("order_no"),
                row.getLong("order_id"),
                state(row),
                row.getString("reason"),
                CancelKinds.ofStored(hasKinds ? row.getString("cancel_kind") : null),
                row.getLong("amount_cents"));
    }

    Jdbi jdbi() {
        return jdbi;
    }
}
