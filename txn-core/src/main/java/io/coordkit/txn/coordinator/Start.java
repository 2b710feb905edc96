package io.coordkit.txn.coordinator;

import java.time.Instant;

/**
 * Internal: the beginning of a transaction. Immutable.
 *
 * @param nanos when it began, in nanoseconds of the coordinator's monotonic clock
 * @param deadline the transaction's deadline by the log's clock; no commit is decided after it
 * @deprecated This class is public by accident. It keeps working, but applications should not use it.
 */
@Deprecated(since = "0.1.0")
public record Start(Terms terms, long nanos, Instant deadline) {}
