/** Tests of all components on one pool of the application. */
@NullMarked
package io.coordkit.product.pool;

import org.jspecify.annotations.NullMarked;
