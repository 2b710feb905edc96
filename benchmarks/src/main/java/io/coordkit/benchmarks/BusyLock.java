package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Work;
import io.coordkit.benchmarks.Rounds.Workers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Clients that compete for one lock. Each one works for 2 ms inside the lock, and for 5 ms before its next request. The
 * work is a sleep, like a call to another server. Thread-safe.
 */
final class BusyLock implements Workers {
    static final Duration INSIDE = Duration.ofMillis(2);
    private static final Duration OUTSIDE = Duration.ofMillis(5);

    /** No wait is much longer than a round, because the other clients stop then. */
    private static final Duration ROUND = Duration.ofMillis(750);

    private final List<Pair> clients;
    private final AtomicInteger holders = new AtomicInteger();
    private final AtomicLong longestWait = new AtomicLong();

    private BusyLock(int count, Supplier<Pair> client) {
        clients = Stream.generate(client).limit(count).toList();
    }

    /** Compares the rates of two locks, and their longest waits in all rounds after the warm-up. */
    static Comparison compare(int clients, Supplier<Pair> coordkit, Supplier<Pair> peer, Duration warmUp)
            throws Exception {
        BusyLock ours = new BusyLock(clients, coordkit);
        BusyLock peers = new BusyLock(clients, peer);
        for (BusyLock each : List.of(ours, peers)) {
            double _ = Rounds.run(clients, each, Rounds.scaled(warmUp).toNanos());
            each.longestWait.set(0);
        }
        return Comparison.ofRounds(clients, ours, peers, ROUND)
                .withLongestWaits(ours.longestWait.get() / 1e6, peers.longestWait.get() / 1e6);
    }

    @Override
    public Work of(int thread) {
        return () -> {
            long asked = System.nanoTime();
            clients.get(thread).of("busy", () -> {
                longestWait.accumulateAndGet(System.nanoTime() - asked, Math::max);
                if (holders.incrementAndGet() > 1) {
                    throw new IllegalStateException("The lock has two holders. The measurement is not valid");
                }
                work(INSIDE);
                holders.decrementAndGet();
            });
            work(OUTSIDE);
        };
    }

    static void work(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
