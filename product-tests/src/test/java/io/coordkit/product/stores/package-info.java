/** Tests of all components with the accounts and the isolation levels of their stores. */
@NullMarked
package io.coordkit.product.stores;

import org.jspecify.annotations.NullMarked;
