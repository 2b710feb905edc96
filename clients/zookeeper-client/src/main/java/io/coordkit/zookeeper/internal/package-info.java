/**
 * The only code that connects to ZooKeeper, for locks and for IDs. Applications should not use these classes, because
 * they may change with every version.
 */
@NullMarked
package io.coordkit.zookeeper.internal;

import org.jspecify.annotations.NullMarked;
