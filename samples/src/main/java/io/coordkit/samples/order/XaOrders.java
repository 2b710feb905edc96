package io.coordkit.samples.order;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.id.IdGenerator;
import io.coordkit.lock.Mutex;
import io.coordkit.samples.order.events.OrderFeed;
import io.coordkit.samples.proto.ReserveRequest;
import io.coordkit.samples.service.Database;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.Participants;
import io.coordkit.samples.service.TxKind;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.core.LogInquiries;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcInquiries;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import io.grpc.BindableService;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;

/**
 * Places orders with two-phase or three-phase commit. The transaction changes the order's row in this service's database,
 * and the stock in the inventory service's database. Thread-safe.
 *
 * @param kit has the locks and the IDs
 */
record XaOrders(Coordkit kit, TwoPhase service, TxKind kind) implements OrderTransactions {
    private static final String LOG_NAME = "orders";
    private static final Duration ASK_EVERY = Duration.ofSeconds(2);

    /** The name of this service's own database. */
    private static final String DATABASE = "order";

    /**
     * The maximum wait for the end of phase two. After an abort, the branch rolls back its change of the order's row,
     * and then this service marks the same row as cancelled. H2 can lose a write to a row while another transaction
     * rolls it back. So the service waits until the branch has ended.
     */
    private static final Duration PHASE_TWO_WAIT = Duration.ofSeconds(5);

    /**
     * @param settings the store of the locks, and this process's worker ID
     * @param coordinator has all but the log and this service's own branch
     */
    static XaOrders open(
            Lifetime lifetime,
            DataSource database,
            Database own,
            CoordkitConfig settings,
            TwoPhaseCoordinator.Builder coordinator,
            TxKind kind,
            OrderFeed feed) {
        Coordkit kit = lifetime.owns(Coordkit.on(database)
                .settings(settings)
                .set("coordkit.ids.order.type", "snowflake")
                .open());
        TxnLog log = lifetime.owns(SqlTxnLog.using(database));
        XaDatabase xa = XaDatabase.of(DATABASE, own.forTwoPhase());
        if (kind == TxKind.TWO_PHASE) {
            coordinator.database(xa);
        } else {
            XaParticipant<String> orders = lifetime.owns(XaParticipant.on(
                            xa,
                            Participants.ORDER,
                            (step, orderNo) -> confirm(step.handle().getConnection(), orderNo))
                    .asks(LOG_NAME, lifetime.owns(LogInquiries.on(log)))
                    .askEvery(ASK_EVERY)
                    .endsAlone(kind.allowedAlone().orElseThrow())
                    .open());
            coordinator.participant(Participants.ORDER.name(), feed.watched(orders));
        }
        return new XaOrders(
                kit, lifetime.owns(coordinator.log(log).home(LOG_NAME).open()), kind);
    }

    @Override
    public Outcome<Void> place(OrderRow order, ReserveRequest products, Duration timeout) throws InterruptedException {
        TxnService.Run transaction = kind == TxKind.TWO_PHASE
                ? () -> inTwoPhases(order, products, timeout)
                : () -> inThreePhases(order, products, timeout);
        return service.runOnce(order.gid(), timeout.plus(PHASE_TWO_WAIT), transaction);
    }

    private Outcome<String> inTwoPhases(OrderRow order, ReserveRequest products, Duration timeout)
            throws InterruptedException {
        try {
            return service.begin(order.gid())
                    .timeout(timeout)
                    .awaitPhase2(PHASE_TWO_WAIT)
                    .run(tx -> {
                        confirm(tx.connection(DATABASE), order.orderNo());
                        tx.enlist(Participants.INVENTORY, products);
                        return order.orderNo();
                    });
        } catch (RefusedException e) {
            return new Outcome.Aborted<>(order.gid(), String.valueOf(e.getMessage()));
        }
    }

    /** This service is a participant like the inventory service. */
    private Outcome<String> inThreePhases(OrderRow order, ReserveRequest products, Duration timeout)
            throws InterruptedException {
        return service.begin(order.gid())
                .timeout(timeout)
                .awaitPhase2(PHASE_TWO_WAIT)
                .threePhase()
                .run(tx -> {
                    tx.enlist(Participants.ORDER, order.orderNo());
                    tx.enlist(Participants.INVENTORY, products);
                    return order.orderNo();
                });
    }

    private static void confirm(Connection connection, String orderNo) throws SQLException {
        try (PreparedStatement update = connection.prepareStatement(
                "UPDATE orders SET state = 'CONFIRMED' WHERE order_no = ? AND state = 'PENDING'")) {
            update.setString(1, orderNo);
            if (update.executeUpdate() == 0) {
                throw new RefusedException("order " + orderNo + " is not pending any more");
            }
        }
    }

    @Override
    public IdGenerator ids() {
        return kit.ids(OrderPlacer.ID_TAG);
    }

    @Override
    public Mutex resumeLock() {
        return kit.locks().mutex(PendingOrders.LOCK);
    }

    @Override
    public List<BindableService> grpcServices(Access access) {
        return List.of(GrpcInquiries.service(Map.of(LOG_NAME, service.inquiries()), access));
    }
}
