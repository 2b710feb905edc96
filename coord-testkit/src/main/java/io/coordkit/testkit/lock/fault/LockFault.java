package io.coordkit.testkit.lock.fault;

/**
 * A fault that a test causes while processes compete for a lock.
 *
 * @param name the name in the table of results, for example {@code holder paused}
 * @param fair whether the lock clients use the option {@code fair}, if the backend supports fair locks
 * @param fencedOnly whether the fault can make the store give the lock to two holders, so that only fencing tokens
 *     protect the resource. Overlapping holders are then counted, but the test does not fail
 * @param strike causes the fault
 */
public record LockFault(String name, boolean fair, boolean fencedOnly, Strike strike) {

    /** Creates a fault for lock clients without the option {@code fair}. Overlapping holders make the test fail. */
    public LockFault(String name, Strike strike) {
        this(name, false, false, strike);
    }

    /** Causes the fault, and repairs what can be repaired. */
    public interface Strike {

        /**
         * Causes the fault. Returns when the fault is over or another process has the lock.
         *
         * @return the start of the wait for the next holder, by {@link System#nanoTime}. This is the moment of the
         *     recovery, or the moment of the fault if nothing recovers
         */
        long hit(FaultRun run) throws Exception;
    }

    @Override
    public String toString() {
        return name;
    }
}
