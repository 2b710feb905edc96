package io.coordkit.txn.outbox;

import io.coordkit.internal.CallLimit;
import io.coordkit.internal.LogContext;
import io.coordkit.internal.LogText;
import io.coordkit.internal.ShareLimit;
import io.coordkit.internal.SharedPool;
import io.coordkit.internal.WorkGate;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Calls one destination, on threads that no other destination uses. Thread-safe. */
final class Calls {
    final ShareLimit concurrency;

    private final String name;
    private final Destination destination;
    private final SenderParts parts;
    private final Reports reports;
    private final SharedPool pool;
    private final Map<Attempt, AtomicInteger> tasks = new ConcurrentHashMap<>();

    Calls(String name, Destination destination, SenderParts parts) {
        this.name = name;
        this.destination = destination;
        this.parts = parts;
        this.reports = new Reports(name, parts);
        this.concurrency = parts.concurrency().apply(destination);
        this.pool = new SharedPool(parts.threads(), "coordkit-outbox-" + name + "-call", concurrency);
    }

    /** Delivers the batch on another thread, and then runs the action. */
    void start(Batch batch, Runnable afterwards) {
        tasks(batch.attempt()).incrementAndGet();
        pool.execute(batch.attempt(), () -> {
            try {
                parts.gate()
                        .tryEnter()
                        .ifPresent(pass -> pass.run(() -> {
                            deliver(batch);
                            return true;
                        }));
            } finally {
                batch.end(null);
                tasks(batch.attempt()).decrementAndGet();
                afterwards.run();
            }
        });
    }

    /** The number of batches that have a thread or wait for one, even if they have ended. */
    int unfinished(Attempt kind) {
        return tasks(kind).get();
    }

    /** The number of batches that wait for a thread, even if they have ended. */
    int waiting(Attempt kind) {
        return pool.waiting(kind);
    }

    private AtomicInteger tasks(Attempt kind) {
        return tasks.computeIfAbsent(kind, any -> new AtomicInteger());
    }

    private void deliver(Batch batch) {
        while (parts.isRunning()) {
            Stored next = batch.begin(System.nanoTime(), parts.lease());
            if (next == null) {
                return;
            } else if (next.traceparent().isEmpty()) {
                deliver(batch, next);
            } else {
                new LogContext(next.id(), next.traceparent()).run(() -> deliver(batch, next));
            }
        }
    }

    private void deliver(Batch batch, Stored stored) {
        long began = System.nanoTime();
        try {
            byte[] body = stored.body() != null
                    ? stored.body()
                    : parts.claims().body(batch.claim, stored.number()).orElse(null);
            if (body == null) {
                batch.end(null);
                return;
            }
            Message message = Message.of(stored.id(), name, stored.key().text().orElse(null), body)
                    .withAttempt(stored.failures() + 1)
                    .withTraceparent(stored.traceparent());
            Duration limit = parts.timeLimits().after(stored.lastError());
            parts.framework()
                    .call(
                            name,
                            () -> CallLimit.announce(limit, () -> {
                                destination.deliver(message);
                                WorkGate.requireNotExpired();
                                return true;
                            }));
        } catch (Exception | Error e) { // the user's code may throw anything, and this must block only its key
            if (parts.gate().hasExpiredWork()) { // the close has probably caused the failure, so it counts no attempt
                batch.end(null);
                return;
            }
            fail(batch, stored, LogText.printable(e), Duration.ofNanos(System.nanoTime() - began));
            return;
        }
        if (batch.succeeded()) {
            SharedPool.answered();
            Thread.interrupted(); // the destination's own interrupt must not fail the next message
            long now = System.nanoTime();
            Duration sinceSent = Duration.ofMillis(Math.max(0, stored.readMillis() - stored.createdMillis()))
                    .plusNanos(now - batch.claimed);
            parts.observer()
                    .on(new Events.MessageDelivered(
                            name, stored.id(), stored.failures() + 1, Duration.ofNanos(now - began), sinceSent));
        } else if (batch.error().isPresent()) {
            reports.returnedLate(stored, Duration.ofNanos(System.nanoTime() - began));
        }
    }

    /** A transport has the same time limit, and may notice its end before the sender does. */
    private void fail(Batch batch, Stored stored, Throwable failure, Duration took) {
        Duration limit = parts.timeLimits().after(stored.lastError());
        boolean isLate = took.compareTo(limit) >= 0;
        String error = isLate ? TimeLimits.error(limit) : Reports.describe(failure);
        if (!batch.end(error)) {
            return;
        }
        if (isLate) {
            reports.timedOut(stored, error);
        } else {
            reports.failed(stored, error, failure);
        }
    }

    /** Ends the batch if its call has exceeded the time limit. */
    void limit(Batch batch, long now) {
        batch.abortLateCall(now, parts.timeLimits())
                .ifPresent(stored -> reports.timedOut(stored, batch.error().orElseThrow()));
    }

    /** Warns if the call of an aborted batch still runs a second after its time limit. */
    void reportStuck(Batch batch, long now) {
        batch.reportLateCall(now - Duration.ofSeconds(1).toNanos(), parts.timeLimits())
                .ifPresent(reports::stuck);
    }

    /** Makes no further call for a message that seems to kill its process. */
    void stop(Stored stored) {
        if (parts.claims().stop(stored)) {
            reports.stopped(stored);
        }
    }

    void close() {
        pool.shutDown();
    }
}
