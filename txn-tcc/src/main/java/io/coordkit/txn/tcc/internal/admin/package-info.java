/** Carries out operators' actions on the branches of TCC participants. Not public API. */
@NullMarked
package io.coordkit.txn.tcc.internal.admin;

import org.jspecify.annotations.NullMarked;
