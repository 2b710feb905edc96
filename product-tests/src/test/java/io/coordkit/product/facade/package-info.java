/**
 * The contract of the facade: a naive bank uses locks, IDs and transactions together, while processes, servers and
 * networks fail. Its model is Jepsen's bank test.
 */
@NullMarked
package io.coordkit.product.facade;

import org.jspecify.annotations.NullMarked;
