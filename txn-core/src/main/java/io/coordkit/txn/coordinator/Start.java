package io.coordkit.txn.coordinator;

import io.coordkit.txn.coordinator.internal.TxnStart;
import java.time.Instant;

/**
 * Internal: the released name of {@code TxnStart}, which does the work and describes it.
 *
 * @deprecated This class is public by accident. It keeps working, but applications should not use it.
 */
@Deprecated(since = "0.1.0")
public record Start(Terms terms, long nanos, Instant deadline) {
    static Start wrap(TxnStart start) {
        return new Start(Terms.wrap(start.terms()), start.nanos(), start.deadline());
    }

    TxnStart unwrap() {
        return new TxnStart(terms.unwrap(), nanos, deadline);
    }
}
