package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.lock.LockClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Acquires a lock and releases it. */
interface Pair {
    Duration WAIT = Duration.ofSeconds(30);

    /** Runs the given action while it holds the lock. */
    void of(String name, Runnable held) throws Exception;

    default void of(String name) throws Exception {
        of(name, () -> {});
    }

    /** Uses the reentrant locks of this client, whose unlock waits for the store as those of the peers do. */
    static Pair reentrant(LockClient locks) {
        return (name, held) -> lockAndUnlock(locks.mutex(name).asReentrantLock(), held);
    }

    @SuppressWarnings("LockNotBeforeTry") // nothing happens in between that could fail
    static void lockAndUnlock(Lock lock, Runnable held) {
        lock.lock();
        held.run();
        lock.unlock();
    }

    /** Lets each thread use a lock of its own, all through the same client. */
    static Workers ownNames(Pair client) {
        return thread -> () -> client.of("own:" + thread);
    }

    /** Creates a client for each thread. All of them compete for one lock. */
    static Workers contended(int threads, Supplier<Pair> client) {
        List<Pair> clients = Stream.generate(client).limit(threads).toList();
        return thread -> () -> clients.get(thread).of("contended");
    }
}
