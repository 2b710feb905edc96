/** Not a public API: it may change in any release. */
@NullMarked
package io.coordkit.kafka.internal;

import org.jspecify.annotations.NullMarked;
