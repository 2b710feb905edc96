/**
 * The transactional outbox and the idempotent consumer (inbox). A message is sent if, and only if, its transaction
 * commits, and the inbox lets it take effect once.
 */
@NullMarked
package io.coordkit.outbox;

import org.jspecify.annotations.NullMarked;
