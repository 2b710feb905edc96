package io.coordkit.samples.order;

import io.coordkit.Coordkit;
import io.coordkit.id.IdGenerator;
import io.coordkit.lock.Mutex;
import io.coordkit.samples.proto.CancelKind;
import io.coordkit.samples.proto.ReserveRequest;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.OutcomeUnknownException;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.grpc.Access;
import io.grpc.BindableService;
import java.time.Duration;
import java.util.List;

/** What the order service needs from Coordkit, with any kind of transaction. Thread-safe. */
interface OrderTransactions {
    /** Has the locks and the IDs, and with TCC also the transactions. */
    Coordkit kit();

    /** The IDs of new orders. */
    IdGenerator ids();

    /**
     * Places an order in both services or in neither. If its transaction is running or decided, that outcome is returned.
     *
     * @throws OutcomeUnknownException if there is no decision in time
     */
    Outcome<Void> place(OrderRow order, ReserveRequest products, Duration timeout) throws InterruptedException;

    /** The lock of {@link PendingOrders}. */
    Mutex resumeLock();

    /** The services through which the inventory asks for outcomes. */
    List<BindableService> grpcServices(Access access);

    /** Gives access to the outcomes of transactions. */
    TxnService service();

    /** Why a transaction was aborted. */
    default CancelKind cancelKind(String gid) {
        return CancelKinds.of(service(), gid);
    }
}
