/** Which service runs a destination or a saga on shared tables. */
@NullMarked
package io.coordkit.jdbc.internal.claims;

import org.jspecify.annotations.NullMarked;
