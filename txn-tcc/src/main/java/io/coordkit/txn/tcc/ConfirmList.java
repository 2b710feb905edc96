package io.coordkit.txn.tcc;

import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.sql.Connection;
import java.time.Instant;
import java.util.List;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;

/**
 * A batch of reservations that {@link TccListSteps#onConfirmList} confirms together, and their local transaction. Use
 * it only on that method's thread, and not after the method has returned.
 *
 * @param <Q> the type of the request
 * @param <R> the type of the try's result; {@code Void} if there is none
 */
public final class ConfirmList<Q, R> {
    private final @Nullable Handle handle;
    private final List<Item<Q, R>> items;

    ConfirmList(@Nullable Handle handle, List<Item<Q, R>> items) {
        this.handle = handle;
        this.items = List.copyOf(items);
    }

    /** Returns a list for a test of code that needs neither {@link #handle} nor {@link #connection}. */
    public static <Q, R> ConfirmList<Q, R> of(List<Item<Q, R>> items) {
        return new ConfirmList<>(null, items);
    }

    /**
     * Returns a list for a test. The test commits or rolls back, and closes the connection. The list rejects no call on
     * the connection.
     */
    public static <Q, R> ConfirmList<Q, R> of(Connection connection, List<Item<Q, R>> items) {
        return new ConfirmList<>(Jdbi.open(connection), items);
    }

    /** The 2 to 32 reservations, in no particular order. The list cannot be changed. */
    public List<Item<Q, R>> items() {
        return items;
    }

    /** The request of each of the {@link #items}. */
    public List<Q> requests() {
        return items.stream().map(Item::request).toList();
    }

    /** Jdbi's handle on the local transaction. It rejects commit and rollback. */
    public Handle handle() {
        if (handle == null) {
            throw new IllegalStateException("This list has no connection. Pass one to ConfirmList.of");
        }
        return handle;
    }

    /** The connection of the local transaction. It rejects commit and rollback. */
    public Connection connection() {
        return handle().getConnection();
    }

    /** One reservation, with the values that {@link TccSteps#onConfirm} would get. */
    public static final class Item<Q, R> {
        private final BranchCall call;
        private final Q request;
        private final @Nullable R result;

        Item(BranchCall call, Q request, @Nullable R result) {
            this.call = call;
            this.request = request;
            this.result = result;
        }

        /**
         * Returns an item for a test. Its {@link #call} has this gid, and otherwise fixed values.
         *
         * @throws IllegalArgumentException unless the gid has 1 to 64 printable ASCII characters
         */
        public static <Q, R> Item<Q, R> of(String gid, Q request, @Nullable R result) {
            TxnOrigin origin = new TxnOrigin("test", "test/1", 1, Instant.EPOCH);
            return new Item<>(
                    new BranchCall(gid, "1", "test", Operation.CONFIRM, 1, origin, Payload.of(new byte[0]), ""),
                    request,
                    result);
        }

        /** The transaction ID. */
        public String gid() {
            return call.gid();
        }

        /** The coordinator's call, with the ID of the branch. */
        public BranchCall call() {
            return call;
        }

        /** The request of the try. */
        public Q request() {
            return request;
        }

        /**
         * What the try returned. Null if it has no result, or if an older version of the participant ran the try and
         * stored no result.
         */
        public @Nullable R result() {
            return result;
        }
    }
}
