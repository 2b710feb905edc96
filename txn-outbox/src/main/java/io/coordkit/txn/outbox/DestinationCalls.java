package io.coordkit.txn.outbox;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.admission.ShareLimit;
import io.coordkit.internal.admission.SharedPool;
import io.coordkit.internal.budget.BudgetPermit;
import io.coordkit.internal.budget.BudgetShare;
import io.coordkit.internal.budget.ConnectionBudget;
import io.coordkit.outbox.Destination;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Calls one destination, on threads that no other destination uses. Thread-safe. */
final class DestinationCalls {
    final ShareLimit concurrency;

    private final DeliveryAttempt.Target target;
    private final SenderParts parts;
    private final DeliveryFailureReports reports;
    private final SharedPool pool;
    private final ConnectionBudget budget;
    private final Map<AttemptKind, BudgetShare> shares = new ConcurrentHashMap<>();
    private final Map<AttemptKind, AtomicInteger> tasks = new ConcurrentHashMap<>();

    DestinationCalls(String name, Destination destination, SenderParts parts) {
        this.parts = parts;
        this.reports = new DeliveryFailureReports(name, parts);
        this.target = new DeliveryAttempt.Target(name, destination, parts, reports);
        this.concurrency = parts.concurrency().apply(destination);
        this.budget = parts.budgetOf(destination);
        this.pool = new SharedPool(parts.threads(), "coordkit-outbox-" + name + "-call", concurrency);
    }

    /** Delivers the batch on another thread, and then runs the action. */
    void start(MessageBatch batch, Runnable afterwards) {
        tasks(batch.attempt()).incrementAndGet();
        Runnable end = () -> {
            batch.end(null);
            tasks(batch.attempt()).decrementAndGet();
            afterwards.run();
        };
        pool.execute(
                batch.attempt(),
                () -> parts.gate().tryEnter().ifPresentOrElse(pass -> run(batch, null, pass, end), end));
    }

    /** Whether the destination acknowledges later, and no thread waits for that. */
    boolean freesThreads() {
        return target.freesThreads();
    }

    /** The number of batches that have a thread or wait for a thread or an answer, even if they have ended. */
    int unfinished(AttemptKind kind) {
        return tasks(kind).get();
    }

    /** The number of batches that wait for a thread, even if they have ended. */
    int waiting(AttemptKind kind) {
        return pool.waiting(kind);
    }

    private AtomicInteger tasks(AttemptKind kind) {
        return tasks.computeIfAbsent(kind, any -> new AtomicInteger());
    }

    /**
     * Runs the batch until it ends, or waits for an answer. It continues on a thread of the pool, because the next call
     * may block. The pass stays open meanwhile, so a close waits for the answer.
     */
    private void run(MessageBatch batch, @Nullable DeliveryAttempt answered, WorkGate.Pass pass, Runnable end) {
        Optional<DeliveryAttempt> awaited = Optional.empty();
        try {
            awaited = pass.runPart(() -> deliver(batch, answered));
        } finally {
            if (awaited.isEmpty()) {
                pass.close();
                end.run();
            }
        }
        awaited.ifPresent(next ->
                next.whenAnswered(() -> pool.execute(batch.attempt(), () -> run(batch, next, pass, end))));
    }

    /** Returns the delivery for whose answer the batch waits. Empty if the batch has ended. */
    private Optional<DeliveryAttempt> deliver(MessageBatch batch, @Nullable DeliveryAttempt answered) {
        if (answered != null) {
            answered.finish();
        }
        BudgetShare share = shares.computeIfAbsent(batch.attempt(), any -> BudgetShare.forDeliveries());
        BooleanSupplier hasNext = () -> parts.isRunning() && batch.hasNext(System.nanoTime(), parts.lease());
        while (hasNext.getAsBoolean()) {
            try (BudgetPermit permit = budget.take(share, 0, hasNext).orElse(null)) {
                if (permit == null) {
                    break;
                }
                StoredMessage next = batch.begin(System.nanoTime(), parts.lease());
                if (next == null) {
                    break;
                }
                DeliveryAttempt delivery = new DeliveryAttempt(target, batch, next);
                if (!permit.run(delivery::call)) {
                    batch.leaveThread();
                    return Optional.of(delivery);
                }
                delivery.finish();
            }
        }
        return Optional.empty();
    }

    /** Ends the batch if its call has exceeded the timeout. A destination that acknowledges later gets longer. */
    void limit(MessageBatch batch, long now) {
        if (target.isAsync()) {
            batch.reportLateCall(now, parts.timeouts()).ifPresent(reports::unanswered);
            batch.abortCallAfter(now, parts.stageLimit()).ifPresent(stored -> {
                batch.givenUp.complete(true);
                reports.givenUp(stored, batch.error().orElseThrow());
            });
        } else {
            batch.abortLateCall(now, parts.timeouts())
                    .ifPresent(stored -> reports.timedOut(stored, batch.error().orElseThrow()));
        }
    }

    /** Warns if the call of an aborted batch still runs a second after its timeout. */
    void reportStuck(MessageBatch batch, long now) {
        batch.reportLateCall(now - Duration.ofSeconds(1).toNanos(), parts.timeouts())
                .ifPresent(reports::stuck);
    }

    /** Makes no further call for a message that seems to kill its process. */
    void stop(StoredMessage stored) {
        if (parts.claims().stop(stored)) {
            reports.stopped(stored);
        }
    }

    void close() {
        pool.shutDown();
    }
}
