/** Coordinators and participants of Try-Confirm-Cancel. */
@NullMarked
package io.coordkit.txn.tcc;

import org.jspecify.annotations.NullMarked;
