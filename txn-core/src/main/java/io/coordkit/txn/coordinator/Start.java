package io.coordkit.txn.coordinator;

import io.coordkit.txn.coordinator.internal.TxnStart;
import java.time.Instant;

/**
 * Internal: the time at which a transaction began, and its deadline.
 *
 * <p>This class remains so that code written for earlier versions still works. The implementation and its documentation
 * are in {@code TxnStart}.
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
