/**
 * The rows and tables in which a TCC participant stores its branches, and the texts that describe them.
 * Not public API.
 */
@NullMarked
package io.coordkit.txn.tcc.internal.table;

import org.jspecify.annotations.NullMarked;
