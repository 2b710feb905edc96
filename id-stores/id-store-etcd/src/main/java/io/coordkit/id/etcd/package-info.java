/** Ranges of ids and worker numbers in etcd. */
@NullMarked
package io.coordkit.id.etcd;

import org.jspecify.annotations.NullMarked;
