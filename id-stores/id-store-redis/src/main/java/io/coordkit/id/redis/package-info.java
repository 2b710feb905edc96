/** Ranges of IDs and worker IDs in Redis. */
@NullMarked
package io.coordkit.id.redis;

import org.jspecify.annotations.NullMarked;
