package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.OwnTransaction;

/** The JPA sessions of one transaction of Coordkit. The default methods serve an application without Hibernate. */
interface Sessions {
    Sessions NONE = new Sessions() {};

    /** Call this once Spring's synchronization is active, and {@link #close} after the transaction's listeners. */
    static Sessions begin(OwnTransaction transaction) {
        return OuterTransactions.HAS_HIBERNATE ? JoinedSessions.begin(transaction) : NONE;
    }

    /** Takes the sessions of this thread's transactions off the thread, until {@code hidden} closes. */
    static void suspend(BoundResources hidden) {
        if (OuterTransactions.HAS_HIBERNATE) {
            UnitSession.bound().forEach((factory, _) -> hidden.replace(factory, null));
        }
    }

    /** Writes the changes of the sessions now. */
    static void flush() {
        if (OuterTransactions.HAS_HIBERNATE) {
            UnitSession.bound().values().forEach(UnitSession::flush);
        }
    }

    /** Throws if the commit would drop a change of an entity. */
    default void beforeCommit() {}

    default void close() {}
}
