/** Two instances of a service with all components run under load, while faults come and go. */
@NullMarked
package io.coordkit.product.recovery;

import org.jspecify.annotations.NullMarked;
