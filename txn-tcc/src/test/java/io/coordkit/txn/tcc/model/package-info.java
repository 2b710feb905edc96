/** A model check of the rule that one transaction has one decision. */
@NullMarked
package io.coordkit.txn.tcc.model;

import org.jspecify.annotations.NullMarked;
