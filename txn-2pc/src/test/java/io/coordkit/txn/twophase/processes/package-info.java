/** Coordinators and participants in processes that halt or are killed. */
@NullMarked
package io.coordkit.txn.twophase.processes;

import org.jspecify.annotations.NullMarked;
