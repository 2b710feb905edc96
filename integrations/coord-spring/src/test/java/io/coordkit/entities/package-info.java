/** Tests of IDs for entities. They are outside of {@code io.coordkit.spring}, where other tests look for entities. */
@NullMarked
package io.coordkit.entities;

import org.jspecify.annotations.NullMarked;
