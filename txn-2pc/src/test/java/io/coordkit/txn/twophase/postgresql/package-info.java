/** What is special about branches on PostgreSQL. */
@NullMarked
package io.coordkit.txn.twophase.postgresql;

import org.jspecify.annotations.NullMarked;
