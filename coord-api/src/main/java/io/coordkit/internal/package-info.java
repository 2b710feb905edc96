/**
 * Internal classes that cannot move. Released public types name them in their signatures, released jars call {@link
 * io.coordkit.internal.ModuleVersions}, and the manual names the logger of {@link io.coordkit.internal.Stores}.
 *
 * <p>Other code that Coordkit's modules share is in the packages below this one, by subject. Applications should use
 * none of these classes, because they may change with every version.
 */
@NullMarked
package io.coordkit.internal;

import org.jspecify.annotations.NullMarked;
