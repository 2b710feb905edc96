/** Transfers between accounts in several processes, under faults. */
@NullMarked
package io.coordkit.txn.tcc.bank;

import org.jspecify.annotations.NullMarked;
