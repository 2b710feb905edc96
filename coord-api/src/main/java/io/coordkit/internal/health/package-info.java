/** How components tell a health check that they cannot work. */
@NullMarked
package io.coordkit.internal.health;

import org.jspecify.annotations.NullMarked;
