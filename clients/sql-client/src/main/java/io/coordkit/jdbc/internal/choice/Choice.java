package io.coordkit.jdbc.internal.choice;

import java.util.Set;

/**
 * What a call does next to get its connection. A <i>prepared</i> connection is one that a wrapper of the pool has given to
 * the calling thread, perhaps with that thread's tenant.
 */
public enum Choice {
    /** Own writes move to a thread of the coordinator, and are a step there. */
    THREAD_OF_COORDINATOR,

    /** This thread asks the data source. */
    POOL_DIRECTLY,
    /** A thread of Coordkit asks the data source. After a moment, the spare connection is accepted too. */
    POOL_BY_OTHER_THREAD,
    /** Takes the spare connection. While that is in use, a connection of the pool is accepted too. */
    SPARE_FIRST,

    /** Takes a prepared connection. If the wrapper has an open transaction on it, the code joins that transaction. */
    PREPARED_OR_JOINED,
    /** Waits for a prepared connection as long as the pool allows. */
    PREPARED(Fact.MAYBE_IN_TRANSACTION),
    /** Waits for a prepared connection while the pool makes progress. */
    PREPARED_UNLESS_STALLED(Fact.MAYBE_IN_TRANSACTION, Fact.POOL_STALLED),
    /** Borrows two prepared connections, and takes the first if they differ. */
    PREPARED_UNLESS_SHARED(Fact.CONNECTION_SHARED),
    /** Takes the spare connection, or else returns it to the pool, where the wrapper can prepare it. */
    SPARE_UNLESS_TENANTS(Fact.SIGNS_OF_TENANTS),
    /** Takes an unprepared connection that leads to the same tables as the prepared one. */
    UNPREPARED_IF_SAME_TABLES(Fact.OTHER_TABLES),

    /** The transaction manager borrows its own connection. */
    MANAGER,
    /** The same, after a check that the wrapper has no open transaction. */
    MANAGER_UNLESS_IN_TRANSACTION(Fact.MAYBE_IN_TRANSACTION),
    /** Runs the code as if it had no manager. That is rolled back if the code asks for the manager. */
    WITHOUT_MANAGER(Fact.CODE_NEEDS_MANAGER),
    /** The same, after a search for tenants. The manager may prepare its sessions for them. */
    WITHOUT_MANAGER_UNLESS_TENANTS(Fact.SIGNS_OF_TENANTS, Fact.CODE_NEEDS_MANAGER),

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
