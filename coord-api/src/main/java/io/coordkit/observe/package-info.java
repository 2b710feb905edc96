/** The events of all components, for metrics and logs. */
@NullMarked
package io.coordkit.observe;

import org.jspecify.annotations.NullMarked;
