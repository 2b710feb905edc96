/** The interfaces of transaction logs and of endpoints for participants. */
@NullMarked
package io.coordkit.txn.spi;

import org.jspecify.annotations.NullMarked;
