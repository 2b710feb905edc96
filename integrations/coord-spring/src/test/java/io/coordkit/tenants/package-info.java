/** Applications with several tenants, whose steps and deliveries get their tenant from a hook. */
@NullMarked
package io.coordkit.tenants;

import org.jspecify.annotations.NullMarked;
