@NullMarked
package examples.backend;

import org.jspecify.annotations.NullMarked;
