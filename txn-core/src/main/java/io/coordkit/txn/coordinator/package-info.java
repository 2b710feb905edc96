/**
 * What the coordinators of TCC and two-phase commit have in common. Their options are in
 * {@link io.coordkit.txn.coordinator.CoordinatorBuilder}, and their operations in
 * {@link io.coordkit.txn.coordinator.CoordinatedService}.
 */
@NullMarked
package io.coordkit.txn.coordinator;

import org.jspecify.annotations.NullMarked;
