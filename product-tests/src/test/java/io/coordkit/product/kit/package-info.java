/** Tests of what {@code Coordkit.on} opens, and of services that work together. */
@NullMarked
package io.coordkit.product.kit;

import org.jspecify.annotations.NullMarked;
