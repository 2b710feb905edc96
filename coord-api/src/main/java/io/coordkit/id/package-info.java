/** Id generators, and their sources of ranges and worker numbers. */
@NullMarked
package io.coordkit.id;

import org.jspecify.annotations.NullMarked;
