/** Counts the requests that the components send to their stores. */
@NullMarked
package io.coordkit.product.roundtrips;

import org.jspecify.annotations.NullMarked;
