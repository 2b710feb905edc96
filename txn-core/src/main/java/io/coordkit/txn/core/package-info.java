/** Transaction logs in a database and in files. */
@NullMarked
package io.coordkit.txn.core;

import org.jspecify.annotations.NullMarked;
