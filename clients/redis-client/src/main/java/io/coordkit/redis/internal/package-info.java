/** What Coordkit's Redis modules share. May change with every version. */
@NullMarked
package io.coordkit.redis.internal;

import org.jspecify.annotations.NullMarked;
