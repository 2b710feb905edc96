/** The one rule that chooses the thread and the connection of a call. It does no I/O. */
@NullMarked
package io.coordkit.jdbc.internal.choice;

import org.jspecify.annotations.NullMarked;
