package io.coordkit.jdbc.internal.pool;

/** The kind of work. Each kind has its own reserved connection, so that it never waits for another kind. */
public enum ConnectionUse {
    /** Coordkit's own statements, which are short. */
    STATEMENTS,
    /** Transactions with the application's code, which may take long and may call Coordkit itself. */
    USER_CODE,
    /**
     * Renewals of locks. No other client shares their connection. They also keep one of a pool that is small or
     * unknown: that of their last call, or one that another call offers.
     */
    RENEWALS
}
