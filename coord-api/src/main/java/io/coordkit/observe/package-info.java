/** The events of all parts, for metrics and logs. */
@NullMarked
package io.coordkit.observe;

import org.jspecify.annotations.NullMarked;
