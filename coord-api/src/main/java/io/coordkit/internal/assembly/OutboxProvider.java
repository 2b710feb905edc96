package io.coordkit.internal.assembly;

import io.coordkit.outbox.Outbox;

/** Opens an outbox. Found through {@link java.util.ServiceLoader}. */
public interface OutboxProvider extends PartProvider<Outbox> {}
