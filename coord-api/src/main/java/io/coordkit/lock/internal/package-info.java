/** Internal: what the lock backends and integrations need in addition to the public API. */
@NullMarked
package io.coordkit.lock.internal;

import org.jspecify.annotations.NullMarked;
