/** The service provider interfaces (SPI) for transaction logs and participant endpoints. */
@NullMarked
package io.coordkit.txn.spi;

import org.jspecify.annotations.NullMarked;
