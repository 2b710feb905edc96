/** The copies of entities that a caller of own writes has. */
@NullMarked
package io.coordkit.copies;

import org.jspecify.annotations.NullMarked;
