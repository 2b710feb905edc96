package io.coordkit.txn.outbox;

import io.coordkit.internal.ApplicationFramework;
import io.coordkit.internal.Backoff;
import io.coordkit.internal.CrashSuspects;
import io.coordkit.internal.ShareLimit;
import io.coordkit.internal.Threads;
import io.coordkit.internal.WorkGate;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.Destination;
import java.time.Duration;
import java.util.function.Function;

/** What the senders of all destinations share. {@link SqlOutbox.Builder} describes the settings. */
record SenderParts(
        MessageClaims claims,
        ApplicationFramework framework,
        WorkGate gate,
        Threads threads,
        CoordObserver observer,
        Duration pollInterval,
        Duration lease,
        DeliveryTimeLimits timeLimits,
        Backoff retry,
        Function<Destination, ShareLimit> concurrency,
        CrashSuspects suspects) {

    /** Whether deliveries may begin. */
    boolean isRunning() {
        return gate.isOpen() && framework.isRunning();
    }
}
