/**
 * What operators read and do when a transaction, a saga or a message needs attention. Not for applications: these
 * classes may change in any release.
 */
@NullMarked
package io.coordkit.txn.internal.operator;

import org.jspecify.annotations.NullMarked;
