/** Databases that are silent, slow, locked by a dump, or without their replica. */
@NullMarked
package io.coordkit.txn.twophase.outage;

import org.jspecify.annotations.NullMarked;
