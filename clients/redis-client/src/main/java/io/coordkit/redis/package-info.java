/** The connection to Redis that locks, fences and ID stores share. */
@NullMarked
package io.coordkit.redis;

import org.jspecify.annotations.NullMarked;
