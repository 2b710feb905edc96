/** Tries that call children, in one process. */
@NullMarked
package io.coordkit.txn.tcc.chains;

import org.jspecify.annotations.NullMarked;
