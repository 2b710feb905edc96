package io.coordkit.samples.order;

import io.coordkit.samples.proto.CancelKind;
import io.coordkit.samples.proto.OrderState;
import io.coordkit.samples.proto.PlaceOrderReply;

/**
 * An order as stored in the database.
 *
 * @param reason why the order was cancelled; otherwise empty
 * @param kind the kind of that reason; unspecified if the order was not cancelled, or if the database does not have the
 *     kind
 */
record OrderRow(String orderNo, long orderId, OrderState state, String reason, CancelKind kind, long amountCents) {

    /** The beginning of each order's transaction ID. The order number follows. */
    static final String GID_PREFIX = "order:";

    /** A new order. */
    static OrderRow pending(String orderNo, long orderId, long amountCents) {
        return new OrderRow(orderNo, orderId, OrderState.PENDING, "", CancelKind.CANCEL_KIND_UNSPECIFIED, amountCents);
    }

    /** The ID of the transaction that places an order. It is the same at every attempt, so the order is placed once. */
    static String gid(String orderNo) {
        return GID_PREFIX + orderNo;
    }

    String gid() {
        return gid(orderNo);
    }

    /** Whether the database has the outcome of the order. */
    boolean isFinal() {
        return state == OrderState.ORDER_CONFIRMED || state == OrderState.ORDER_CANCELLED;
    }

    /** Whether the order was cancelled and the database does not have the kind of the reason. */
    boolean lacksKind() {
        return state == OrderState.ORDER_CANCELLED && kind == CancelKind.CANCEL_KIND_UNSPECIFIED;
    }

    OrderRow confirmed() {
        return new OrderRow(
                orderNo, orderId, OrderState.ORDER_CONFIRMED, "", CancelKind.CANCEL_KIND_UNSPECIFIED, amountCents);
    }

    OrderRow cancelled(String newReason, CancelKind newKind) {
        return new OrderRow(orderNo, orderId, OrderState.ORDER_CANCELLED, newReason, newKind, amountCents);
    }

    PlaceOrderReply toReply() {
        return PlaceOrderReply.newBuilder()
                .setOrderNo(orderNo)
                .setOrderId(orderId)
                .setState(state)
                .setAmountCents(amountCents)
                .setReason(CancelKinds.text(kind, reason))
                .setCancelKind(kind)
                .build();
    }
}
