/** Ranges of ids and worker numbers in Redis. */
@NullMarked
package io.coordkit.id.redis;

import org.jspecify.annotations.NullMarked;
