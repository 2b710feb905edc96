/** Distributed locks with fencing tokens, semaphores and leader election. */
@NullMarked
package io.coordkit.lock;

import org.jspecify.annotations.NullMarked;
