/** Internal: PostgreSQL's {@code LISTEN} and {@code NOTIFY}, which spare other processes the wait for their next poll. */
@NullMarked
package io.coordkit.jdbc.internal.notify;

import org.jspecify.annotations.NullMarked;
