package io.coordkit.txn.outbox.internal;

import java.time.Duration;

/** A destination that must know the lease of its outbox, and when that outbox closes. */
public interface ManagedDestination {

    /** Is called before the first delivery. Returns what the outbox runs once, after its last delivery. */
    Runnable attach(Duration lease);
}
