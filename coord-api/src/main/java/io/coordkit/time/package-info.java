/** Clocks and timers, which tests can replace. */
@NullMarked
package io.coordkit.time;

import org.jspecify.annotations.NullMarked;
