/** Tests of all components together on unusual servers and pools. */
@NullMarked
package io.coordkit.servers;

import org.jspecify.annotations.NullMarked;
