/** Ranges of ids and worker numbers in a database. */
@NullMarked
package io.coordkit.id.sql;

import org.jspecify.annotations.NullMarked;
