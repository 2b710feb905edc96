/** The interfaces that a store of IDs implements. */
@NullMarked
package io.coordkit.id.spi;

import org.jspecify.annotations.NullMarked;
