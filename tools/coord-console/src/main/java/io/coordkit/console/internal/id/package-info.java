/** The sections about IDs. Not for applications: these classes may change in any release. */
@NullMarked
package io.coordkit.console.internal.id;

import org.jspecify.annotations.NullMarked;
