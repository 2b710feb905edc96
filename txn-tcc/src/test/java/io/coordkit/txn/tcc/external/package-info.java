/** Participants that call an external service. */
@NullMarked
package io.coordkit.txn.tcc.external;

import org.jspecify.annotations.NullMarked;
