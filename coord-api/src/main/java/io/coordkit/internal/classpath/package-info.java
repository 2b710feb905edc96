/** Internal: explains failures that come from missing, merged or conflicting jars. */
@NullMarked
package io.coordkit.internal.classpath;

import org.jspecify.annotations.NullMarked;
