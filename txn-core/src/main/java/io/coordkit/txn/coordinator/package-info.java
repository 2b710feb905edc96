/**
 * The coordinator of all kinds of transactions. It asks the branches for their votes, writes the decision to the
 * transaction log, and repeats the second phase until every branch has acknowledged.
 *
 * <p>Applications use only the methods that the coordinators and their builders inherit from {@link
 * io.coordkit.txn.coordinator.CoordinatedService} and {@link io.coordkit.txn.coordinator.CoordinatorBuilder}. The other
 * public classes are internal, and are deprecated for that reason alone. Coordkit's own code suppresses the warnings.
 */
@NullMarked
package io.coordkit.txn.coordinator;

import org.jspecify.annotations.NullMarked;
