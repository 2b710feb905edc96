package io.coordkit.txn.coordinator;

import io.coordkit.internal.concurrent.Threads;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * Internal: creates thread pools with a limited number of daemon threads. A thread ends when it has had no work for 10
 * s.
 *
 * @deprecated This class is public by accident. It keeps working, but applications should not use it.
 */
@Deprecated(since = "0.1.0")
public final class Workers {
    private Workers() {}

    /** Creates a pool for background tasks. It accepts every task, and drops tasks after its shutdown. */
    public static ThreadPoolExecutor forChores(String name, int threads) {
        return Threads.ofOpener().chores(name, threads);
    }

    /**
     * Creates a pool that starts a thread for each task, up to the given number of threads. Further tasks wait in a
     * queue.
     *
     * @param queue the longest queue; further tasks are rejected
     */
    public static ThreadPoolExecutor named(String name, int threads, int queue) {
        return Threads.ofOpener().pool(name, threads, queue);
    }
}
