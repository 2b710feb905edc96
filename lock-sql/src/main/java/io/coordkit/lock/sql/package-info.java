/** Locks in a database. */
@NullMarked
package io.coordkit.lock.sql;

import org.jspecify.annotations.NullMarked;
