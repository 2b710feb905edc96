/** Connects Coordkit to Redis through Redisson. May change with every version. */
@NullMarked
package io.coordkit.redis.redisson.internal;

import org.jspecify.annotations.NullMarked;
