package io.coordkit.samples.order;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.CoordkitSetup;
import io.coordkit.id.IdGenerator;
import io.coordkit.lock.Mutex;
import io.coordkit.observe.CoordObserver;
import io.coordkit.samples.proto.CancelKind;
import io.coordkit.samples.proto.ReserveRequest;
import io.coordkit.samples.service.Participants;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcParticipants;
import io.coordkit.txn.grpc.GrpcServices;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.tcc.TccSteps;
import io.grpc.BindableService;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;

/** How the order service uses Coordkit. It places each order in both services, or in neither. Thread-safe. */
record TccOrders(Coordkit kit) implements OrderTransactions, AutoCloseable {

    /**
     * Opens Coordkit on the service's database. The transactions that a crash has left unfinished continue now.
     *
     * @param settings the store of the locks, and this process's name and worker ID
     * @param inventory calls the inventory service; see {@link GrpcParticipants#endpoint}
     */
    static TccOrders open(
            DataSource database,
            CoordkitConfig settings,
            OrderStore orders,
            BranchEndpoint inventory,
            CoordObserver observer) {
        CoordkitSetup setup = Coordkit.on(database);
        return new TccOrders(setup.settings(settings.withClients(Map.of("inventory", inventory)))
                .set("coordkit.ids.order.type", "snowflake")
                .set("coordkit.tcc.home", "orders") // the name by which the inventory asks for outcomes
                .set("coordkit.tcc.participants.inventory", "app:inventory") // a participant in another process
                .participant(Participants.ORDER, steps(orders, setup)) // and one in this process
                .set("coordkit.participants.reservation-ttl", "2s")
                .observer(observer)
                .useOwnServer()
                .open());
    }

    /** Try, confirm and cancel of the order's row. Each is idempotent. */
    private static TccSteps<String, Void> steps(OrderStore orders, CoordkitSetup setup) {
        return TccSteps.of(
                (step, orderNo) -> {
                    if (!orders.move(step.handle(), orderNo, "PENDING", "PLACING")) {
                        throw new RefusedException("order " + orderNo + " is not pending any more");
                    }
                    return null; // this try has no result
                },
                (step, orderNo, none) -> orders.move(step.handle(), orderNo, "PLACING", "CONFIRMED"),
                (step, orderNo, none) -> {
                    CancelKind why = CancelKinds.of(setup.kit().tcc(), step.gid());
                    orders.cancel(step.handle(), orderNo, "PLACING", step.call().reason(), why);
                });
    }

    /** Each new order gets a Snowflake ID, which needs no call to a database. */
    @Override
    public IdGenerator ids() {
        return kit.ids("order");
    }

    /** Both participants try at the same time. Then both confirm, or both cancel. */
    @Override
    public Outcome<Void> place(OrderRow order, ReserveRequest products, Duration timeout) throws InterruptedException {
        TxnService.Run transaction =
                () -> kit.tcc().begin(order.gid()).timeout(timeout).run(tx -> {
                    tx.enlist(Participants.ORDER, order.orderNo());
                    tx.enlist(Participants.INVENTORY, products);
                    return order.orderNo();
                });
        // If a customer submits the order twice, the second call waits for the first one, and gets its outcome.
        return kit.tcc().runOnce(order.gid(), timeout.plusSeconds(5), transaction);
    }

    /** After a crash, one process at a time resumes the orders that are still pending. */
    @Override
    public Mutex resumeLock() {
        return kit.locks().mutex(PendingOrders.LOCK);
    }

    /** The service adds these to its own gRPC server. They answer when the inventory asks for an outcome. */
    @Override
    public List<BindableService> grpcServices(Access access) {
        return GrpcServices.of(kit, access);
    }

    @Override
    public TxnService service() {
        return kit.tcc();
    }

    @Override
    public void close() {
        kit.close();
    }
}
