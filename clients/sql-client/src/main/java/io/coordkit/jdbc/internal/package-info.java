/**
 * The only code that opens a connection pool or borrows a connection for Coordkit's own SQL statements. Applications
 * should not use these classes, because they may change with every version.
 */
@NullMarked
package io.coordkit.jdbc.internal;

import org.jspecify.annotations.NullMarked;
