/**
 * The sections about transactions and their branches. Not for applications: these classes may change in any release.
 */
@NullMarked
package io.coordkit.console.internal.txn;

import org.jspecify.annotations.NullMarked;
