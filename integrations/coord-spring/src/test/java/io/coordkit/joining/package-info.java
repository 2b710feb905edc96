/** Repositories that take part in two-phase commits through a joining data source. */
@NullMarked
package io.coordkit.joining;

import org.jspecify.annotations.NullMarked;
