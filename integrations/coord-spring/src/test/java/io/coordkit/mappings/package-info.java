/** Tests of {@code @GeneratedId} with entities that no application of the other tests may find. */
@NullMarked
package io.coordkit.mappings;

import org.jspecify.annotations.NullMarked;
