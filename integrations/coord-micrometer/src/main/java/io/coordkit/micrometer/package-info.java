/** Metrics for Micrometer. */
@NullMarked
package io.coordkit.micrometer;

import org.jspecify.annotations.NullMarked;
