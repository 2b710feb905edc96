/** Tests of all parts on one pool of the application. */
@NullMarked
package io.coordkit.product.pool;

import org.jspecify.annotations.NullMarked;
