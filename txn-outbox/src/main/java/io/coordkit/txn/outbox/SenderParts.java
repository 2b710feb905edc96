package io.coordkit.txn.outbox;

import io.coordkit.internal.Backoff;
import io.coordkit.internal.Framework;
import io.coordkit.internal.Threads;
import io.coordkit.internal.WorkGate;
import io.coordkit.observe.CoordObserver;
import java.time.Duration;

/** What the senders of all destinations share. {@link SqlOutbox.Builder} describes the settings. */
record SenderParts(
        Claims claims,
        Framework framework,
        WorkGate gate,
        Threads threads,
        CoordObserver observer,
        Duration pollInterval,
        Duration lease,
        Duration callTimeout,
        Backoff retry,
        int concurrency) {

    /** Whether deliveries may begin. */
    boolean isRunning() {
        return gate.isOpen() && framework.isRunning();
    }
}
