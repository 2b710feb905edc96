/** Gets the connection that the rule has chosen for the application's code, and finds the facts that take I/O. */
@NullMarked
package io.coordkit.jdbc.internal.search;

import org.jspecify.annotations.NullMarked;
