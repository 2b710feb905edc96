package io.coordkit.samples.order;

import io.coordkit.samples.proto.CancelKind;
import io.coordkit.samples.proto.Line;
import io.coordkit.samples.proto.ReserveRequest;
import io.coordkit.samples.service.AnswerException;
import io.coordkit.samples.service.JournaledIds;
import io.coordkit.txn.OutcomeUnknownException;
import io.coordkit.txn.ReusedGidException;
import io.coordkit.txn.TxnAbortedException;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;

/**
 * Places each order once, even if it is submitted several times: at the same time, later, or after a crash.
 *
 * <p>The order is first stored as PENDING. The unique key of the order number prevents a second order. The ID of the
 * transaction that places the order contains the order number. So there are three cases after a crash:
 *
 * <ul>
 *   <li>The order was not stored. Nothing has happened.
 *   <li>The order was stored, and the transaction log has no decision. The order is placed when the service resumes it
 *       or when it is submitted again.
 *   <li>The transaction log has a decision. It is the outcome of the order. The decision can be an abort because a
 *       participant asked for the outcome.
 * </ul>
 *
 * <p>{@link io.coordkit.txn.TxnService#runOnce} lets simultaneous submissions of one order share one run. Thread-safe.
 */
final class OrderPlacer {
    static final String ID_TAG = "order";

    private final JournaledIds ids;
    private final OrderTransactions transactions;
    private final OrderStore store;
    private final Duration timeout;

    /**
     * @param ids the IDs of new orders
     * @param timeout how long a transaction may stay undecided
     */
    OrderPlacer(JournaledIds ids, OrderTransactions transactions, OrderStore store, Duration timeout) {
        this.ids = ids;
        this.transactions = transactions;
        this.store = store;
        this.timeout = timeout;
    }

    /**
     * Places an order and returns its outcome. If the order was submitted before, this is its first outcome.
     *
     * @param admission is called before anything is stored, unless the order is stored already. If it throws, this
     *     submission stores nothing
     * @throws UndecidedException if the outcome is not known in time
     * @throws AnswerException ALREADY_EXISTS, if an earlier order with other content has the same number
     */
    OrderRow place(NewOrder order, Runnable admission) throws InterruptedException {
        if (store.find(order.orderNo()).isEmpty()) {
            admission.run();
            long orderId = ids.next(1)[0];
            if (store.claim(order, orderId)) {
                return run(OrderRow.pending(order.orderNo(), orderId, order.amountCents()), order.lines());
            }
        }
        if (!store.has(order)) {
            throw new AnswerException(
                    Status.Code.ALREADY_EXISTS,
                    "order_no " + order.orderNo() + " belongs to an earlier order with other content, so nothing was"
                            + " placed. Use a new number for each order");
        }
        return resume(order.orderNo());
    }

    /** Completes an order that is already in the database, and returns its outcome. */
    OrderRow resume(String orderNo) throws InterruptedException {
        OrderRow order = store.find(orderNo).orElseThrow();
        if (order.lacksKind()) {
            return order.cancelled(order.reason(), transactions.cancelKind(order.gid()));
        }
        return order.isFinal() ? order : run(order, store.lines(orderNo));
    }

    private OrderRow run(OrderRow order, List<Line> lines) throws InterruptedException {
        try {
            transactions.place(order, reservation(order, lines), timeout).orElseThrow();
            return order.confirmed();
        } catch (TxnAbortedException e) {
            CancelKind kind = transactions.cancelKind(order.gid());
            store.cancelIfPending(order.orderNo(), e.reason(), kind);
            return order.cancelled(e.reason(), kind);
        } catch (OutcomeUnknownException e) {
            throw new UndecidedException(order.orderNo(), "its transaction is still undecided", e);
        } catch (ReusedGidException e) {
            throw new UndecidedException(order.orderNo(), "another kind of transaction is still completing it", e);
        }
    }

    private static ReserveRequest reservation(OrderRow order, List<Line> lines) {
        return ReserveRequest.newBuilder()
                .setOrderNo(order.orderNo())
                .addAllLines(lines)
                .build();
    }
}
