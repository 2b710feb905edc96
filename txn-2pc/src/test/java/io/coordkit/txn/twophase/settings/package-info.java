/** Two-phase commit from settings, URLs and schemas. */
@NullMarked
package io.coordkit.txn.twophase.settings;

import org.jspecify.annotations.NullMarked;
