/** What operators' tools read about IDs. Not for applications: these classes may change in any release. */
@NullMarked
package io.coordkit.id.internal;

import org.jspecify.annotations.NullMarked;
