/** The entry point: {@link io.coordkit.Coordkit} opens locks, ids, transactions, sagas and messages. */
@NullMarked
package io.coordkit;

import org.jspecify.annotations.NullMarked;
