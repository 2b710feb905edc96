package io.coordkit.txn.outbox;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.admission.ShareLimit;
import io.coordkit.internal.budget.ConnectionBudget;
import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.hook.HookRunner;
import io.coordkit.jdbc.internal.background.CrashSuspects;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.AsyncDestination;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.internal.RemoteDestination;
import io.coordkit.outbox.spi.DestinationProvider;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/** What the senders of all destinations share. {@link SqlOutbox.Builder} describes the settings. */
record SenderParts(
        MessageClaims claims,
        ApplicationFramework framework,
        HookRunner hook,
        WorkGate gate,
        Threads threads,
        CoordObserver observer,
        Duration pollInterval,
        Duration lease,
        DeliveryTimeouts timeouts,
        Backoff retry,
        Function<Destination, ShareLimit> concurrency,
        boolean isConcurrencySet,
        ConnectionBudget budget,
        CrashSuspects suspects) {

    /** Only a function of the application can hold a connection of the pool. */
    ConnectionBudget budgetOf(Destination destination) {
        return destination instanceof AsyncDestination || destination instanceof RemoteDestination
                ? ConnectionBudget.NONE
                : budget;
    }

    /** A destination from a URI runs no code of the application. */
    HookRunner hookOf(Destination destination) {
        return destination instanceof DestinationProvider.Remote ? HookRunner.NONE : hook;
    }

    /** When the stage of an {@link AsyncDestination} is given up. Its client may still deliver, so that is late. */
    Duration stageLimit() {
        return new DeliveryTimeouts(Collections.max(List.of(timeouts.first(), lease))).longest();
    }

    /** Whether deliveries may begin. */
    boolean isRunning() {
        return gate.isOpen() && framework.isRunning();
    }
}
