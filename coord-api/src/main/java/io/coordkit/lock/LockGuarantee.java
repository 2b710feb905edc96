package io.coordkit.lock;

/** A guarantee that a lock backend may give. */
public enum LockGuarantee {
    /**
     * Every new holder of a lock gets a fencing token that is greater than the tokens of all earlier holders of that
     * lock.
     */
    FENCED,
    /** The guarantee {@link #FENCED} is also valid if the store restarts without its data. */
    FENCED_AFTER_DATA_LOSS,
    /** Two processes never hold the same lock at the same time, even if any one node of the store is lost. */
    SURVIVES_NODE_LOSS,
    /**
     * With {@link LockOptions#fair}, the waiters of all processes get a lock in the order of their requests to the
     * store. The store decides the order of requests that are under way at the same time, even from one client.
     */
    FAIR,
    /**
     * A release of a lock wakes only the next waiter. Without this guarantee, it may wake several waiters, and only one
     * of them gets the lock.
     */
    WAKES_ONE,
    /**
     * The backend supports {@link LockClient#readWrite read-write locks}. Clients get them in the order of their
     * requests to the store.
     */
    READ_WRITE
}
