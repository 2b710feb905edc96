/** Snowflake IDs: distributed IDs that are ordered by time. */
@NullMarked
package io.coordkit.id.snowflake;

import org.jspecify.annotations.NullMarked;
