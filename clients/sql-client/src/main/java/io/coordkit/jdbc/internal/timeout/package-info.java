/** The timeouts of statements and of callers. */
@NullMarked
package io.coordkit.jdbc.internal.timeout;

import org.jspecify.annotations.NullMarked;
