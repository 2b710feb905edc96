/** In-memory locks for one process. */
@NullMarked
package io.coordkit.lock.memory;

import org.jspecify.annotations.NullMarked;
