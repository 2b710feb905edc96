/** Internal: what the outbox offers to Coordkit's own destinations. */
@NullMarked
package io.coordkit.txn.outbox.internal;

import org.jspecify.annotations.NullMarked;
