/** Transactions of Spring over the databases that an application declares for two-phase commit. */
@NullMarked
package io.coordkit.spanning;

import org.jspecify.annotations.NullMarked;
