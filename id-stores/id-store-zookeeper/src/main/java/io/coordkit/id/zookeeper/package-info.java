/** Worker IDs in ZooKeeper. */
@NullMarked
package io.coordkit.id.zookeeper;

import org.jspecify.annotations.NullMarked;
