/** Distributed transactions, their participants and their outcomes. */
@NullMarked
package io.coordkit.txn;

import org.jspecify.annotations.NullMarked;
