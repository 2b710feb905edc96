/** Fences and schemas in a database. */
@NullMarked
package io.coordkit.sql;

import org.jspecify.annotations.NullMarked;
