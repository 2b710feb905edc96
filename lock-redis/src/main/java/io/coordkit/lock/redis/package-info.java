/** Distributed locks and fencing token checks on Redis. */
@NullMarked
package io.coordkit.lock.redis;

import org.jspecify.annotations.NullMarked;
