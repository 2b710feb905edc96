/** Internal: opens a transaction log of any kind, for a tool that runs no coordinator. */
@NullMarked
package io.coordkit.txn.core.internal.detached;

import org.jspecify.annotations.NullMarked;
