package io.coordkit.jdbc.internal.choice;

/**
 * Turns the facts of a call into the choice of its connection. Other classes only report facts, and carry out choices.
 *
 * <p>There are three aims. An earlier one wins over a later one:
 *
 * <ol>
 *   <li><b>Right data.</b> Code that may have a tenant gets a connection that is scoped to its thread. A decision
 *       never joins the caller's transaction, whose rollback would erase it.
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
        if (facts.has(Fact.OWN_WRITES) && (facts.has(Fact.EMBEDDED_FILE) || facts.has(Fact.UNSEEN_JTA))) {
            return Choice.THREAD_OF_COORDINATOR;
        }
        if (facts.has(Fact.MANAGER_BORROWS)) {
            return withManager(facts);
        }
        if (facts.has(Fact.OWN_WRITES)) {
            return facts.has(Fact.WRAPPED) ? localWorkBehindWrapper(facts) : unscoped(facts);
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
        // time
        // would cost a third of the throughput of locks.
        boolean mayMissReserved = facts.has(Fact.HAS_RESERVED) && !facts.has(Fact.POOL_HAS_IDLE);
        boolean isNeutralThread = facts.has(Fact.OWN_THREAD) && !followsHook(facts) && !facts.has(Fact.UNSEEN_JTA);
        return isNeutralThread && !mayMissReserved ? Choice.POOL_DIRECTLY : Choice.POOL_BY_OTHER_THREAD;
    }

    private static Choice localWorkBehindWrapper(Facts facts) {
        if (facts.has(Fact.MAYBE_IN_TRANSACTION)) {
            if (facts.has(Fact.HOOK) || facts.has(Fact.CONNECTION_SHARED)) {
                return Choice.REFUSAL;
            }
            // Borrowing twice is the last resort, because it is slow on a busy pool.
            return facts.has(Fact.OTHER_TABLES) ? Choice.CALLER_SCOPED_UNLESS_SHARED : Choice.UNSCOPED_IF_SAME_TABLES;
        }
        if (hasTenants(facts)) {
            return Choice.CALLER_SCOPED;
        }
        boolean mayBeDeadlock =
                facts.has(Fact.POOL_STALLED) || (isOnlyReservedLeft(facts) && facts.has(Fact.CALLER_HOLDS_CONNECTION));
        return mayBeDeadlock ? Choice.RESERVED_UNLESS_TENANTS : Choice.CALLER_SCOPED_UNLESS_STALLED;
    }

    /** The manager may configure its sessions for a tenant, also on a bare pool. */
    private static Choice withManager(Facts facts) {
        if (facts.has(Fact.MAYBE_IN_TRANSACTION)) {
            return facts.has(Fact.CODE_NEEDS_MANAGER) ? Choice.REFUSAL : Choice.WITHOUT_MANAGER;
        }
        if (isOnlyReservedLeft(facts) && !hasTenants(facts) && !facts.has(Fact.CODE_NEEDS_MANAGER)) {
            return facts.has(Fact.OWN_WRITES) ? Choice.WITHOUT_MANAGER_UNLESS_TENANTS : Choice.WITHOUT_MANAGER;
        }
        return facts.has(Fact.OWN_WRITES) && facts.has(Fact.WRAPPED)
                ? Choice.MANAGER_UNLESS_IN_TRANSACTION
                : Choice.MANAGER;
    }

    /** Whether the data source could choose or configure a connection by what a hook has set on this thread. */
    private static boolean followsHook(Facts facts) {
        return facts.has(Fact.HOOK) && facts.has(Fact.WRAPPED);
    }

    /** With a hook, an application says that its threads have tenants or users. */
    private static boolean hasTenants(Facts facts) {
        return facts.has(Fact.HOOK) || facts.has(Fact.SIGNS_OF_TENANTS);
    }

    private static boolean isOnlyReservedLeft(Facts facts) {
        return facts.has(Fact.POOL_EXHAUSTED) && facts.has(Fact.RESERVED_CONNECTED);
    }
}
