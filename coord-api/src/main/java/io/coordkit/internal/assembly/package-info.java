/**
 * Opens the components of a service. Every way in builds a {@code ServiceDescription} with a {@code ServiceBuilder},
 * and {@code PartOpener} opens components from it. Not for applications.
 */
@NullMarked
package io.coordkit.internal.assembly;

import org.jspecify.annotations.NullMarked;
