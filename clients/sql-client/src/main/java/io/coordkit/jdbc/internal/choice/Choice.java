package io.coordkit.jdbc.internal.choice;

import java.util.Set;

/**
 * What a call does next to get its connection. A <i>caller-scoped</i> connection is one that a wrapper of the pool has
 * given to the calling thread, perhaps with that thread's tenant.
 */
public enum Choice {
    /** Local work moves to a thread of the coordinator, and is a step there. */
    THREAD_OF_COORDINATOR,

    /** This thread asks the data source. */
    POOL_DIRECTLY,
    /** A thread of Coordkit asks the data source. After a moment, the reserved connection is accepted too. */
    POOL_BY_OTHER_THREAD,
    /** Takes the reserved connection. While that is in use, a connection of the pool is accepted too. */
    RESERVED_FIRST,

    /** Takes a caller-scoped connection. If the wrapper has an open transaction on it, the code joins that transaction. */
    CALLER_SCOPED_OR_JOINED,
    /** Waits for a caller-scoped connection. The reserved one returns to a blocked pool, where the wrapper can scope it. */
    CALLER_SCOPED(Fact.MAYBE_IN_TRANSACTION),
    /** Borrows two caller-scoped connections, and takes the first if they differ. */
    CALLER_SCOPED_UNLESS_SHARED(Fact.CONNECTION_SHARED),

    /** The transaction manager borrows its own connection. */
    MANAGER,
    /** The same, after a check that the wrapper has no open transaction. */
    MANAGER_UNLESS_IN_TRANSACTION(Fact.CONNECTION_SHARED),
    /** Runs the code as if it had no manager. That is rolled back if the code asks for the manager. */
    WITHOUT_MANAGER(Fact.CODE_NEEDS_MANAGER),

    /** No connection is both right for the caller and apart from its transaction. */
    REFUSAL;

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
    private final Set<Fact> findings;

    Choice(Fact... findings) {
        this.findings = Set.of(findings);
    }

    /** The reasons for which this choice can fail. The rule is then asked again, with that reason as a further fact. */
    public Set<Fact> findings() {
        return findings;
    }
}
