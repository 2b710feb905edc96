/** Small ascending IDs, which are fetched in ranges. */
@NullMarked
package io.coordkit.id.segment;

import org.jspecify.annotations.NullMarked;
