/** Keeps code under a lock from reading what is older than the lock: watches data sources, and renews caches. */
@NullMarked
package io.coordkit.spring.internal.fresh;

import org.jspecify.annotations.NullMarked;
