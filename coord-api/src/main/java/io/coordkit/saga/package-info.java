/** Sagas: sequences of steps with compensations. Begin with {@link io.coordkit.saga.Saga}. */
@NullMarked
package io.coordkit.saga;

import org.jspecify.annotations.NullMarked;
