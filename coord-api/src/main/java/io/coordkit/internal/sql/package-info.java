/**
 * What Coordkit knows about SQL databases, on plain {@code java.sql}. All that differs between databases is behind
 * {@link io.coordkit.internal.sql.Dialect}. Applications should not use these classes, because they may change with
 * every version.
 */
@NullMarked
package io.coordkit.internal.sql;

import org.jspecify.annotations.NullMarked;
