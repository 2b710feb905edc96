/** Locks with fencing tokens, semaphores and leader elections. */
@NullMarked
package io.coordkit.lock;

import org.jspecify.annotations.NullMarked;
