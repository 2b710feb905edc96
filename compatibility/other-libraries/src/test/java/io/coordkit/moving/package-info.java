/** The recipes of {@code docs/guides/coming-from.md}, beside the real libraries. */
@NullMarked
package io.coordkit.moving;

import org.jspecify.annotations.NullMarked;
