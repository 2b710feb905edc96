package io.coordkit.txn.coordinator.internal;

import io.coordkit.txn.spi.BranchEndpoint;

/** A database in which the coordinator begins branches itself. Unlike at a participant, no two runs share a branch. */
public interface OwnDatabase extends BranchEndpoint {}
