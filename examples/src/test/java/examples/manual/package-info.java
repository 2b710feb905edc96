@NullMarked
package examples.manual;

import org.jspecify.annotations.NullMarked;
