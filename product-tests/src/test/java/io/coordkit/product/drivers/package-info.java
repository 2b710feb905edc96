/** All components under the options of the JDBC drivers. */
@NullMarked
package io.coordkit.product.drivers;

import org.jspecify.annotations.NullMarked;
