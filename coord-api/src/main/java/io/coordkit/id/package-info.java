/** Distributed ID generators, and their sources of segments and worker IDs. */
@NullMarked
package io.coordkit.id;

import org.jspecify.annotations.NullMarked;
