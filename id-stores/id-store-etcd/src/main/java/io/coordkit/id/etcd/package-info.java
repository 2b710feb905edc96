/** Ranges of IDs and worker IDs in etcd. */
@NullMarked
package io.coordkit.id.etcd;

import org.jspecify.annotations.NullMarked;
