/**
 * The connections of two-phase commit. Unlike other connections, they are not borrowed from the application's pool, and
 * belong to Coordkit until they are closed. Applications should not use these classes.
 */
@NullMarked
package io.coordkit.jdbc.internal.xa;

import org.jspecify.annotations.NullMarked;
