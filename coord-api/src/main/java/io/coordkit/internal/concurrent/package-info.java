/** Internal: threads, timeouts, and the pauses between attempts and polls. */
@NullMarked
package io.coordkit.internal.concurrent;

import org.jspecify.annotations.NullMarked;
