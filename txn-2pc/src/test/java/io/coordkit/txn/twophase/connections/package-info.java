/** The connections and sessions on which a transaction's body runs. */
@NullMarked
package io.coordkit.txn.twophase.connections;

import org.jspecify.annotations.NullMarked;
