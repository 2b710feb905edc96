/** Locks on a majority of independent Redis servers. */
@NullMarked
package io.coordkit.lock.redlock;

import org.jspecify.annotations.NullMarked;
