/** Tests of the jars and POMs, as the builds of users get them. */
@NullMarked
package io.coordkit.product.packaging;

import org.jspecify.annotations.NullMarked;
