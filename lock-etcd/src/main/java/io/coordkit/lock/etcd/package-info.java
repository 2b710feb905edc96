/** Distributed locks and fencing token checks on etcd. */
@NullMarked
package io.coordkit.lock.etcd;

import org.jspecify.annotations.NullMarked;
