/** Internal: the interface to the application's framework, which is Spring or JTA. */
@NullMarked
package io.coordkit.internal.framework;

import org.jspecify.annotations.NullMarked;
