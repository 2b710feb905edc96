package io.coordkit.id.snowflake;

import io.coordkit.internal.concurrent.Threads;
import java.util.HashSet;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads that renew the leases in one worker store. No other store uses them, so a store that hangs delays only its
 * own leases.
 *
 * <p>Up to three threads serve any number of leases. If the store answers too slowly for them, each slow renewal that
 * succeeds starts a further thread, which ends when no renewal is due. A failed renewal starts none, because more
 * threads do not help while the store is down.
 *
 * <p>This is no {@code ScheduledExecutorService}, because that can lose a thread or a task when memory runs out. IDs
 * would then stop for good. Thread-safe.
 */
final class Heartbeat {
    private static final int LASTING_THREADS = 3;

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
            if (turn.lease.renew()) {
                keepUp(ticker.getAsLong() - began, turn.lease.pauseNanos());
            }
        } finally {
            schedule(turn);
        }
    }

    /** Starts a thread if a renewal is due, and at this speed the running threads need over a pause for all leases. */
    private synchronized void keepUp(long renewalNanos, long pauseNanos) {
        Turn next = waiting.peek();
        if (next != null && ticker.getAsLong() - next.due >= 0 && renewalNanos * leases.size() > pauseNanos * running) {
            startThread();
        }
    }
}
