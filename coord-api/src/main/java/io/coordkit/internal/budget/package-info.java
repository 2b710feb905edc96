/** Internal: how all components on a connection pool share it. Applications should not use these classes. */
@NullMarked
package io.coordkit.internal.budget;

import org.jspecify.annotations.NullMarked;
