/**
 * Opens the parts of a service. Every way in fills a {@code ServiceDescription}, and {@code PartOpener} opens parts from it.
 * Not for applications.
 */
@NullMarked
package io.coordkit.internal.assembly;

import org.jspecify.annotations.NullMarked;
