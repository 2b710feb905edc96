/** Call chains between services. */
@NullMarked
package io.coordkit.product.chains;

import org.jspecify.annotations.NullMarked;
