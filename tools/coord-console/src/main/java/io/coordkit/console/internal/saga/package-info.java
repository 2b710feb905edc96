/** The section about sagas. Not for applications: these classes may change in any release. */
@NullMarked
package io.coordkit.console.internal.saga;

import org.jspecify.annotations.NullMarked;
