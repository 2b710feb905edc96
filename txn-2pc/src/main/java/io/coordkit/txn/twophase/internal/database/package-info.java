/** Begins, prepares and completes the XA branches in one database, for each kind of server. Not public API. */
@NullMarked
package io.coordkit.txn.twophase.internal.database;

import org.jspecify.annotations.NullMarked;
