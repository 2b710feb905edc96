/** Internal: what the servers of the transports and the console share. */
@NullMarked
package io.coordkit.internal.server;

import org.jspecify.annotations.NullMarked;
