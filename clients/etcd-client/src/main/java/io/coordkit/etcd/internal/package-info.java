/**
 * The only code that opens a connection to etcd, for locks and for IDs. Applications should not use these classes,
 * because they may change with every version.
 */
@NullMarked
package io.coordkit.etcd.internal;

import org.jspecify.annotations.NullMarked;
