/** Fencing token checks and schemas for SQL databases. */
@NullMarked
package io.coordkit.sql;

import org.jspecify.annotations.NullMarked;
