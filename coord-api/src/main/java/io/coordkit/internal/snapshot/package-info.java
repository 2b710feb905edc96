/** Keeps code under a lock from reading a database snapshot that is older than the lock. */
@NullMarked
package io.coordkit.internal.snapshot;

import org.jspecify.annotations.NullMarked;
