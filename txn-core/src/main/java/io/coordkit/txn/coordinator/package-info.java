/**
 * What the coordinators of TCC and two-phase commit inherit: {@link io.coordkit.txn.coordinator.CoordinatedService} and
 * {@link io.coordkit.txn.coordinator.CoordinatorBuilder}. The deprecated classes remain for existing programs.
 */
@NullMarked
package io.coordkit.txn.coordinator;

import org.jspecify.annotations.NullMarked;
