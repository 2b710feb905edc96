/** Confirms that share one local transaction. */
@NullMarked
package io.coordkit.txn.tcc.lists;

import org.jspecify.annotations.NullMarked;
