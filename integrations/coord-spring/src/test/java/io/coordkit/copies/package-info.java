/** The copies of entities that a caller of local work has. */
@NullMarked
package io.coordkit.copies;

import org.jspecify.annotations.NullMarked;
