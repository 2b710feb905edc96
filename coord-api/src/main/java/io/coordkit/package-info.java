/** The entry point: {@link io.coordkit.Coordkit} opens distributed locks, IDs, transactions, sagas and the outbox. */
@NullMarked
package io.coordkit;

import org.jspecify.annotations.NullMarked;
