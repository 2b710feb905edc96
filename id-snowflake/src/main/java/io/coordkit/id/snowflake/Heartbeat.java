package io.coordkit.id.snowflake;

import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.internal.concurrent.Threads;
import java.time.Duration;
import java.util.HashSet;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads that renew the leases in one worker store. No other store uses them, so a store that hangs delays only its
 * own leases.
 *
 * <p>Usually up to three threads serve any number of leases. If renewals are too slow for them, there is up to one thread
 * for three leases. So each lease gets its turn within its window, even if the rows of all others are locked. Only a store
 * that keeps succeeding slowly gets more threads. The further ones end when no renewal is due.
 *
 * <p>This is no {@code ScheduledExecutorService}, because that can lose a thread or a task when memory runs out. IDs
 * would then stop for good. Thread-safe.
 */
final class Heartbeat {
    private static final int LASTING_THREADS = 3;
    private static final int LEASES_PER_THREAD = 3;

    private final Threads threads = Threads.ofOpener();
    private final LongSupplier ticker = System::nanoTime;

    // Guarded by this object.
    private final Set<Lease> leases = new HashSet<>();
    private final PriorityQueue<Turn> waiting = new PriorityQueue<>((one, other) -> Long.signum(one.due - other.due));
    private int running;

    /** One thread at a time calls these methods. */
    interface Lease {
        /** Returns whether the store has renewed the lease. */
        boolean renew();

        /** The time until the next renewal. */
        long pauseNanos();
    }

    private static final class Turn {
        final Lease lease;
        long due;

        /** The duration of the previous renewal; 0 if it failed. */
        long lastSuccessNanos;

        Turn(Lease lease) {
            this.lease = lease;
        }
    }

    /** Renews the lease after each of its pauses, until it is removed. */
    synchronized void add(Lease lease) {
        if (running < Math.min(leases.size() + 1, LASTING_THREADS)) {
            startThread();
        }
        leases.add(lease);
        schedule(new Turn(lease));
    }

    /** Does not wait for a running renewal. The threads end with the last lease. */
    synchronized void remove(Lease lease) {
        leases.remove(lease);
        waiting.removeIf(turn -> turn.lease.equals(lease));
        notifyAll();
    }

    private synchronized void schedule(Turn turn) {
        if (leases.contains(turn.lease)) {
            turn.due = ticker.getAsLong() + turn.lease.pauseNanos();
            waiting.add(turn);
            notifyAll();
        }
    }

    private void startThread() {
        threads.start("coordkit-worker-lease", this::renewWhileNeeded);
        running++;
    }

    private void renewWhileNeeded() {
        while (true) {
            try {
                Turn turn = awaitTurn();
                if (turn == null) {
                    return;
                }
                renew(turn);
            } catch (InterruptedException | RuntimeException | Error e) {
                // The other leases need this thread. Without free memory, even logging a failure can fail.
            }
        }
    }

    /** Returns null if this thread must end. */
    private synchronized @Nullable Turn awaitTurn() throws InterruptedException {
        while (true) {
            Thread.interrupted(); // an interrupt from one renewal must not fail the next one
            Turn next = waiting.peek();
            long left = next == null ? Long.MAX_VALUE : next.due - ticker.getAsLong();
            if (left <= 0) {
                return waiting.poll();
            }
            if (running > Math.min(leases.size(), LASTING_THREADS)) {
                running--;
                return null;
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    private void renew(Turn turn) {
        try {
            long began = ticker.getAsLong();
            boolean isRenewed = renewWatched(turn.lease);
            long nanos = ticker.getAsLong() - began;
            keepUp(nanos, isRenewed ? Math.min(nanos, turn.lastSuccessNanos) : 0, turn.lease.pauseNanos());
            turn.lastSuccessNanos = isRenewed ? nanos : 0;
        } finally {
            schedule(turn);
        }
    }

    /** All threads may hang for most of a window, as on the old connections after a failover. So a timer adds threads. */
    private boolean renewWatched(Lease lease) {
        long pause = lease.pauseNanos();
        CompletableFuture<Boolean> isLate = new CompletableFuture<>();
        try {
            if (mayNeedThreads()) {
                var _ = SharedTimer.completeAfter(Duration.ofNanos(pause), true, isLate)
                        .thenRun(() -> keepUp(pause, 0, pause));
            }
        } catch (OutOfMemoryError | IllegalStateException noThread) {
            // The renewal needs no timer.
        }
        try {
            return lease.renew();
        } finally {
            isLate.cancel(false);
        }
    }

    private synchronized boolean mayNeedThreads() {
        return running * LEASES_PER_THREAD < leases.size();
    }

    /**
     * If a renewal is due, starts the threads that would renew all leases within one pause at this speed.
     *
     * @param steadyNanos the shorter of a lease's last two renewals if both have succeeded, else 0
     */
    private synchronized void keepUp(long nanos, long steadyNanos, long pauseNanos) {
        Turn next = waiting.peek();
        if (next == null || ticker.getAsLong() - next.due < 0) {
            return;
        }
        double leasesPerThread =
                Math.min(Math.max((double) pauseNanos / nanos, LEASES_PER_THREAD), (double) pauseNanos / steadyNanos);
        while (running < leases.size() / Math.max(1, leasesPerThread)) {
            startThread();
        }
    }
}
