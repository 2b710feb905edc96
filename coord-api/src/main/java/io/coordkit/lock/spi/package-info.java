/** The interfaces that a lock backend implements. */
@NullMarked
package io.coordkit.lock.spi;

import org.jspecify.annotations.NullMarked;
