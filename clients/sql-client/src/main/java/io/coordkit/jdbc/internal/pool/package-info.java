/** The application's pool: its size and load, its connections, and the reserved ones that Coordkit keeps. */
@NullMarked
package io.coordkit.jdbc.internal.pool;

import org.jspecify.annotations.NullMarked;
