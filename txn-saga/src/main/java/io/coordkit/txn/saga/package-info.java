/** The saga orchestrator, and idempotent saga participants for other services. */
@NullMarked
package io.coordkit.txn.saga;

import org.jspecify.annotations.NullMarked;
