package io.coordkit.txn.tcc;

import io.coordkit.txn.spi.BranchCall;
import java.sql.Connection;
import java.util.List;
import org.jdbi.v3.core.Handle;
import org.jspecify.annotations.Nullable;

/**
 * The reservations that {@link TccListSteps#onConfirmList} confirms together, and their local transaction. Use it only on
 * that method's thread, and not after the method has returned.
 *
 * @param <Q> the type of the request
 * @param <R> the type of the try's result; {@code Void} if there is none
 */
public final class ConfirmList<Q, R> {
    private final Handle handle;
    private final List<Item<Q, R>> items;

    ConfirmList(Handle handle, List<Item<Q, R>> items) {
        this.handle = handle;
        this.items = List.copyOf(items);
    }

    /** The 2 to 32 reservations, in no particular order. The list cannot be changed. */
    public List<Item<Q, R>> items() {
        return items;
    }

    /** The request of each of the {@link #items}. */
    public List<Q> requests() {
        return items.stream().map(Item::request).toList();
    }

    /** Jdbi's handle on the local transaction. It refuses to commit or roll back. */
    public Handle handle() {
        return handle;
    }

    /** The connection of the local transaction. It refuses to commit or roll back. */
    public Connection connection() {
        return handle.getConnection();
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

        /** The transaction's global id. */
        public String gid() {
            return call.gid();
        }

        /** The coordinator's call, with the id of the branch. */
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
