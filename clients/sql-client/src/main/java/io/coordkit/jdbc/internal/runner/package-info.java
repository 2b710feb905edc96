/**
 * Runs the application's code in a transaction with a row of Coordkit. Begin with {@link
 * io.coordkit.jdbc.internal.runner.UserCodeRunner}. Applications should not use these classes.
 */
@NullMarked
package io.coordkit.jdbc.internal.runner;

import org.jspecify.annotations.NullMarked;
