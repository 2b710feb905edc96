/** Coordinators and participants of TCC (Try-Confirm-Cancel) transactions. */
@NullMarked
package io.coordkit.txn.tcc;

import org.jspecify.annotations.NullMarked;
