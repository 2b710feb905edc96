/** Tests of all parts together on unusual servers and pools. */
@NullMarked
package io.coordkit.servers;

import org.jspecify.annotations.NullMarked;
