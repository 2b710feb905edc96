package io.coordkit.txn.coordinator.internal;

import java.time.Instant;

/**
 * The beginning of a transaction. Immutable.
 *
 * @param nanos when it began, in nanoseconds of the coordinator's monotonic clock
 * @param deadline the transaction's deadline by the log's clock; no commit is decided after it
 */
public record TxnStart(TxnTerms terms, long nanos, Instant deadline) {}
