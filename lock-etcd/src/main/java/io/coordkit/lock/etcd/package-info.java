/** Locks and fences on etcd. */
@NullMarked
package io.coordkit.lock.etcd;

import org.jspecify.annotations.NullMarked;
