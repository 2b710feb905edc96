/** The section about locks. Not for applications: these classes may change in any release. */
@NullMarked
package io.coordkit.console.internal.lock;

import org.jspecify.annotations.NullMarked;
