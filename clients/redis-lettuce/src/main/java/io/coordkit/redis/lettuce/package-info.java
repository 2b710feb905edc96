/** Redis through the client library Lettuce. */
@NullMarked
package io.coordkit.redis.lettuce;

import org.jspecify.annotations.NullMarked;
