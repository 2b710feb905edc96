package io.coordkit.jdbc.internal.choice;

/**
 * Turns the facts of a call into the choice of its connection. Other classes only report facts, and carry out choices.
 *
 * <p>There are three aims. An earlier one wins over a later one:
 *
 * <ol>
 *   <li><b>Right data.</b> If a wrapper or a manager can prepare connections, local work and steps in a hook get only a
 *       connection that their own thread has borrowed. Coordkit does not guess what is prepared. A decision never joins
 *       a transaction that Coordkit cannot see, whose rollback would erase it.
 *   <li><b>Progress.</b> Callers may hold the whole pool while they wait for Coordkit. The reserved connection ends that
 *       deadlock, but it is scoped to no caller.
 *   <li><b>Speed.</b> A bare pool needs no check, and so no further round trip.
 * </ol>
 *
 * <p>Some facts take I/O. So a choice may fail with a {@linkplain Choice#findings finding}, and this rule is asked again.
 * No choice is made once one of its findings is known, so each search ends. Stateless.
 */
public final class ConnectionRule {
    private ConnectionRule() {}

    public static Choice choose(Facts facts) {
        if (facts.has(Fact.OWN_WRITES)) {
            return forLocalWork(facts);
        }
        if (facts.has(Fact.MANAGER_BORROWS)) {
            return forStepWithManager(facts);
        }
        if (facts.has(Fact.STEP) && (followsHook(facts) || facts.has(Fact.FRAMEWORK_BORROWS_AS_CALLER))) {
            return facts.has(Fact.WRAPPED) ? Choice.CALLER_SCOPED_OR_JOINED : Choice.POOL_DIRECTLY;
        }
        return unscoped(facts);
    }

    /** Any connection will do, if it belongs to no tenant and to no transaction. */
    private static Choice unscoped(Facts facts) {
        if (facts.has(Fact.OWN_SOURCE)) {
            return Choice.POOL_DIRECTLY;
        }
        // The pool may be exhausted a moment later, and a renewal must not wait for it then.
        boolean avoidsPool = facts.has(Fact.POOL_EXHAUSTED) || facts.has(Fact.BEYOND_BUDGET) || facts.has(Fact.RENEWAL);
        if (avoidsPool && facts.has(Fact.HAS_RESERVED)) {
            return Choice.RESERVED_FIRST;
        }
        // A thread that waits inside the pool cannot take the reserved connection. But asking on another thread each
        // time would cost a third of the throughput of locks.
        boolean mayMissReserved = facts.has(Fact.HAS_RESERVED) && !facts.has(Fact.POOL_HAS_IDLE);
        boolean isNeutralThread = facts.has(Fact.OWN_THREAD) && !followsHook(facts) && !facts.has(Fact.UNSEEN_JTA);
        return isNeutralThread && !mayMissReserved ? Choice.POOL_DIRECTLY : Choice.POOL_BY_OTHER_THREAD;
    }

    /** The manager may prepare its connections for a tenant, also on a bare pool. */
    private static Choice forLocalWork(Facts facts) {
        if (!facts.has(Fact.WRAPPED)) {
            if (facts.has(Fact.EMBEDDED_FILE) || facts.has(Fact.UNSEEN_JTA)) {
                return Choice.THREAD_OF_COORDINATOR;
            }
            return facts.has(Fact.MANAGER_BORROWS) ? Choice.MANAGER : unscoped(facts);
        }
        if (facts.has(Fact.CONNECTION_SHARED)) {
            return Choice.REFUSAL;
        }
        if (facts.has(Fact.MANAGER_BORROWS)) {
            return Choice.MANAGER_UNLESS_IN_TRANSACTION;
        }
        return facts.has(Fact.MAYBE_IN_TRANSACTION) ? Choice.CALLER_SCOPED_UNLESS_SHARED : Choice.CALLER_SCOPED;
    }

    /** Only with a hook does a step have a tenant, for which the manager may prepare its session. */
    private static Choice forStepWithManager(Facts facts) {
        boolean isOnlyReservedLeft = facts.has(Fact.POOL_EXHAUSTED) && facts.has(Fact.RESERVED_CONNECTED);
        return isOnlyReservedLeft && !facts.has(Fact.HOOK) && !facts.has(Fact.CODE_NEEDS_MANAGER)
                ? Choice.WITHOUT_MANAGER
                : Choice.MANAGER;
    }

    /** Whether the data source could choose or configure a connection by what a hook has set on this thread. */
    private static boolean followsHook(Facts facts) {
        return facts.has(Fact.HOOK) && facts.has(Fact.WRAPPED);
    }
}
