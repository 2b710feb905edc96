/** The section about the messages of an outbox. Not for applications: these classes may change in any release. */
@NullMarked
package io.coordkit.console.internal.outbox;

import org.jspecify.annotations.NullMarked;
