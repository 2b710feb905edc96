package io.coordkit.txn;

import java.time.Instant;

/**
 * The state of one decided transaction in the log. Immutable.
 *
 * @param reason why the transaction was aborted; empty for a commit
 * @param decided when the transaction was decided, by the log's clock
 * @param needsAttention whether the coordinator has given up on a branch, so that an operator must act
 * @param note what was wrong when the coordinator gave up, or why an operator ended the transaction. While the
 *     coordinator retries, a SQL log has the failed calls here, as of the last new error. Empty otherwise
 */
public record TxnStatus(
        String gid, TxnState state, String reason, Instant decided, boolean needsAttention, String note) {}
