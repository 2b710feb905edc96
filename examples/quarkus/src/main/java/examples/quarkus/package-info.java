/** A box office on Quarkus. */
@NullMarked
package examples.quarkus;

import org.jspecify.annotations.NullMarked;
