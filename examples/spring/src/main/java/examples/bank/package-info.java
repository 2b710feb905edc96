/** Moves money between two databases, in one transaction of Spring. */
@NullMarked
package examples.bank;

import org.jspecify.annotations.NullMarked;
