/** Tests that all components treat the application's code and its failures alike. */
@NullMarked
package io.coordkit.product.usercode;

import org.jspecify.annotations.NullMarked;
