/** Tests of all parts together on unusual servers and pools. They use no Spring, but only this module has all parts. */
@NullMarked
package io.coordkit.servers;

import org.jspecify.annotations.NullMarked;
