/**
 * Internal: the coordinator of all kinds of transactions. It asks the branches for their votes, writes the decision to
 * the transaction log, and retries the second phase until every branch has acknowledged.
 */
@NullMarked
package io.coordkit.txn.coordinator.internal;

import org.jspecify.annotations.NullMarked;
