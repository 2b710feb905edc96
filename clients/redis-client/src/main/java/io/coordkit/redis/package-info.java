/** The connection to Redis that locks, fences and id stores share. */
@NullMarked
package io.coordkit.redis;

import org.jspecify.annotations.NullMarked;
