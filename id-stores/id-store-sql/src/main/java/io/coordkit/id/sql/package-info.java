/** Ranges of IDs and worker IDs in a database. */
@NullMarked
package io.coordkit.id.sql;

import org.jspecify.annotations.NullMarked;
