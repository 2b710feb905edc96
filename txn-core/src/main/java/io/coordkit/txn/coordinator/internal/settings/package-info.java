/** Internal: configures the builder of a coordinator from settings. */
@NullMarked
package io.coordkit.txn.coordinator.internal.settings;

import org.jspecify.annotations.NullMarked;
