/** The interfaces that a store of ids implements. */
@NullMarked
package io.coordkit.id.spi;

import org.jspecify.annotations.NullMarked;
