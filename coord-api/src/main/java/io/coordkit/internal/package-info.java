/**
 * Code that Coordkit's modules share. Most of it is in the packages below this one, by subject. Applications should use
 * none of these classes, because they may change with every version.
 */
@NullMarked
package io.coordkit.internal;

import org.jspecify.annotations.NullMarked;
