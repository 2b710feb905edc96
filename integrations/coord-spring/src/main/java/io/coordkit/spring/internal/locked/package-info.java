/** Holds locks around the methods with {@link io.coordkit.spring.Locked}. Not public API. */
@NullMarked
package io.coordkit.spring.internal.locked;

import org.jspecify.annotations.NullMarked;
