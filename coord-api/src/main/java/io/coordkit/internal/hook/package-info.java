/** Runs steps and deliveries inside the application's hook. Applications should not use these classes. */
@NullMarked
package io.coordkit.internal.hook;

import org.jspecify.annotations.NullMarked;
