/** Checks the structure of the main code of all modules. */
@NullMarked
package io.coordkit.product.structure;

import org.jspecify.annotations.NullMarked;
