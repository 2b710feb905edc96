package io.coordkit.observe;

/**
 * Receives the events of all locks, ID generators, transactions, sagas and messages, for example for metrics.
 *
 * <p>{@link #on} is called on the thread that causes the event, which may be an I/O thread. So an observer must be
 * thread-safe and fast, and must not block. If it throws an exception, the exception is logged and has no other effect.
 */
@FunctionalInterface
public interface CoordObserver {
    /** Ignores everything. */
    CoordObserver NONE = event -> {};

    /** Receives an event. */
    void on(CoordEvent event);

    /**
     * Returns the observer for the events of one lock client or coordinator. It is called once when that object is
     * created. Override it to distinguish stores, for example by a tag on each metric. By default, this observer
     * receives all events itself.
     *
     * @param backend the name of the lock backend, such as {@code redis}, or the kind of coordinator, such as
     *     {@code tcc}
     */
    default CoordObserver forBackend(String backend) {
        return this;
    }

    /** Returns an observer that passes all events to this one, and logs its exceptions instead of throwing them. */
    default CoordObserver guarded() {
        return new GuardedObserver(this);
    }
}
