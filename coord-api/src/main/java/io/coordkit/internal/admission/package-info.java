/** Internal: how many calls of the application's code may run at once, and for how long. */
@NullMarked
package io.coordkit.internal.admission;

import org.jspecify.annotations.NullMarked;
