/** Code under a lock reads nothing that is older than the lock. */
@NullMarked
package io.coordkit.fresh;

import org.jspecify.annotations.NullMarked;
