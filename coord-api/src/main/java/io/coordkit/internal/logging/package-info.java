/** Internal: what log lines and error messages contain, and how often they are written. */
@NullMarked
package io.coordkit.internal.logging;

import org.jspecify.annotations.NullMarked;
