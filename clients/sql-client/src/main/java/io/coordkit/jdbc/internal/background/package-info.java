/** Internal: background work on tables, such as polls, purges and retries after a crash. */
@NullMarked
package io.coordkit.jdbc.internal.background;

import org.jspecify.annotations.NullMarked;
