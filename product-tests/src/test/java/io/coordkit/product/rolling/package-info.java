/** Several instances of a service, which are replaced while they get calls. */
@NullMarked
package io.coordkit.product.rolling;

import org.jspecify.annotations.NullMarked;
