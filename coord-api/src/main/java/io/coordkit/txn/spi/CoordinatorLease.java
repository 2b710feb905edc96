package io.coordkit.txn.spi;

import io.coordkit.txn.internal.TxnNames;
import java.time.Instant;

/**
 * The lease of a coordinator on its transaction log. While the lease lasts, no other coordinator takes over the
 * transactions of this one. Immutable.
 *
 * @param coordinator the coordinator's ID in the log: its name, a slash, and a number that rises with every start, for
 *     example {@code shop/1797935929598}
 * @param now the time when the log answered, by the log's clock
 * @param until the end of the lease, by the log's clock
 */
public record CoordinatorLease(String coordinator, Instant now, Instant until) {
    public CoordinatorLease {
        TxnNames.coordinator(coordinator);
    }
}
