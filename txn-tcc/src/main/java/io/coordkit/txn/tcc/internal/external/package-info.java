/** Decides when a TCC participant may call an external service, and tracks the running calls. Not public API. */
@NullMarked
package io.coordkit.txn.tcc.internal.external;

import org.jspecify.annotations.NullMarked;
