/**
 * The JTA integration, which runs the application's code in its JTA transactions. Begin with
 * {@link io.coordkit.jta.Jta}.
 */
@NullMarked
package io.coordkit.jta;

import org.jspecify.annotations.NullMarked;
