package io.coordkit.samples.inventory;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.CoordkitSetup;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockLostException;
import io.coordkit.samples.proto.Line;
import io.coordkit.samples.proto.ReserveRequest;
import io.coordkit.samples.service.JournaledIds;
import io.coordkit.samples.service.Participants;
import io.coordkit.sql.SqlFence;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcInquiries;
import io.coordkit.txn.grpc.GrpcServices;
import io.coordkit.txn.tcc.TccListSteps;
import io.coordkit.txn.tcc.TccSteps;
import io.grpc.Channel;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jdbi.v3.core.Handle;

/** How the inventory service uses Coordkit. It reserves the products of an order, under their locks. Thread-safe. */
record TccInventory(DataSource database, Reservations reservations, SqlFence fence) {

    /** @param era rises when the locks move to another store, whose fencing tokens may be lower */
    TccInventory(DataSource database, Reservations reservations, int era) {
        this(database, reservations, new SqlFence("products", "sku", era));
    }

    /**
     * Opens Coordkit on the service's database.
     *
     * @param settings the store of the locks, such as Redis or etcd
     * @param orders a channel to the order service
     */
    OpenInventory open(CoordkitConfig settings, Duration lockWait, Channel orders, Access access) {
        CoordkitSetup setup = Coordkit.on(database);
        JournaledIds ids = JournaledIds.in(database, () -> setup.kit().ids("reservation"));
        Coordkit kit = setup.settings(settings.withClients(Map.of("orders", GrpcInquiries.endpoint(orders, access))))
                .set("coordkit.locks.require", "FENCED")
                .set("coordkit.ids.reservation.type", "segment")
                .serve(Participants.INVENTORY, steps(ids))
                .lockingTries(Participants.INVENTORY, lockWait, TccInventory::locks)
                // If neither confirm nor cancel arrives within 2 s, ask the order service for the outcome.
                .set("coordkit.participants.reservation-ttl", "2s")
                .set("coordkit.participants.logs.orders.url", "app:orders")
                .useOwnServer()
                .open();
        // The service adds these to its own gRPC server, where the order service calls them.
        return new OpenInventory(kit, GrpcServices.of(kit, access));
    }

    /** One lock for each product. Coordkit acquires all of them before the try, and releases them after its commit. */
    static List<String> locks(ReserveRequest order) {
        if (order.getLinesCount() == 0) {
            throw new RefusedException("the ReserveRequest has no lines");
        }
        return order.getLinesList().stream().map(Reservations::lockName).toList();
    }

    /**
     * Try, confirm and cancel. Each is one database transaction, and is idempotent.
     * Confirm and cancel need no locks, because they only add and subtract what their own try has reserved.
     */
    TccListSteps<ReserveRequest, Void> steps(JournaledIds ids) {
        return TccSteps.of(
                (step, order) -> {
                    reservations.refuseEarly(step.handle(), order);
                    long[] rowIds = ids.next(order.getLinesCount()); // may wait, so before any row is locked
                    checkTokens(step.handle(), order, step::hold);
                    reservations.reserve(step.handle(), step.call(), order, rowIds); // refuses if stock is missing
                    return null; // this try has no result
                },
                (step, order, none) -> reservations.confirm(step.handle(), step.call(), order),
                (step, order, none) -> reservations.cancel(step.handle(), step.call(), order),
                reservations::confirmAll); // optional: confirms that wait together share one commit
    }

    /**
     * A process can lose a lock without knowing it, for example in a long pause. So each product's row keeps the token
     * of the newest lock holder, and rejects older ones. The try then fails, and is retried with new locks.
     */
    void checkTokens(Handle handle, ReserveRequest order, Function<String, Hold> holds) throws SQLException {
        for (Line line : order.getLinesList()) {
            Hold hold = holds.apply(Reservations.lockName(line));
            if (!fence.enter(handle.getConnection(), line.getSku(), hold)) {
                reservations.requireProduct(handle, line.getSku()); // a missing row fails the fence too
                throw new LockLostException(hold.name(), "a newer owner has already changed the product", null);
            }
        }
    }
}
