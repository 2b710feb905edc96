/** The coordinator of TCC transactions. */
@NullMarked
package io.coordkit.txn.tcc.coordinator;

import org.jspecify.annotations.NullMarked;
