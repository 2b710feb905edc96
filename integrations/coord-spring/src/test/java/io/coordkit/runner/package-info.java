/** The contract of the runner of the application's code. */
@NullMarked
package io.coordkit.runner;

import org.jspecify.annotations.NullMarked;
