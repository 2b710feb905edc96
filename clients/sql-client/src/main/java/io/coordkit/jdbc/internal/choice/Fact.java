package io.coordkit.jdbc.internal.choice;

/** Something that {@link ConnectionRule} may know about a call. A fact that is absent is false, or not found yet. */
public enum Fact {
    // The call. Without one of the first two facts, it runs only Coordkit's statements.

    /** A step, {@code once} or {@code inTransaction}. Local work counts as a step once it has left its caller. */
    STEP,
    /** Local work on its caller's thread. Also {@code once} and {@code inTransaction}, if a step would bypass a wrapper. */
    OWN_WRITES,
    /** The call renews locks, and has a reserved connection for that alone. */
    RENEWAL,
    /** The call has passed the limit of its budget. So the pool's free connections are the application's. */
    BEYOND_BUDGET,

    // Its thread

    /** The thread is one of this client's, so no framework has bound a transaction to it. */
    OWN_THREAD,
    /** A hook surrounds the call. */
    HOOK,

    // Its framework

    /** The data source must see the calling thread, as it does with {@code @Transactional}. */
    FRAMEWORK_BORROWS_AS_CALLER,
    /** The transaction manager cannot begin on a connection of Coordkit. */
    MANAGER_BORROWS,
    /** The pool takes part in JTA, but Coordkit does not have the manager. */
    UNSEEN_JTA,

    // The data source

    /** Coordkit has opened the data source from a URL. */
    OWN_SOURCE,
    /** The data source is no bare, known pool. So it may choose or configure a connection for the borrowing thread. */
    WRAPPED,
    /** The database is a file in this process, which an interrupt would close. */
    EMBEDDED_FILE,

    // The load. A pool that does not tell its load is neither exhausted nor idle.

    /** A borrower would have to wait. */
    POOL_EXHAUSTED,
    /** A borrower would get a connection at once. */
    POOL_HAS_IDLE,
    /** This kind of call may use a reserved connection. */
    HAS_RESERVED,
    /** The reserved connection exists at this moment. Another call may be using it. */
    RESERVED_CONNECTED,

    // Findings. Each takes I/O, and is reported by the choice that has failed because of it.

    /** The connection that the data source gives to the caller may belong to an open transaction. */
    MAYBE_IN_TRANSACTION,
    /** The data source lends the connection of an open transaction, or Coordkit cannot rule that out. */
    CONNECTION_SHARED,
    /** The code cannot run without its transaction manager, for example because it uses JPA. */
    CODE_NEEDS_MANAGER
}
