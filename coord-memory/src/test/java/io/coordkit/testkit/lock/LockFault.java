package io.coordkit.testkit.lock;

import java.util.Set;

/**
 * Faults that each break one rule of the lock contract. The name begins with the rule. The strings name other rules
 * that may fail too.
 */
enum LockFault {
    NONE,
    /** The tokens of two holders at a time interleave. */
    L1_GRANTS_A_HELD_LOCK_NOW_AND_THEN("L2"),
    /** Shows wherever tokens are compared. */
    L2_REPEATS_A_TOKEN(
            "L26", "L29", "L30", "L33", "L42", "L43", "L44", "L47", "L48", "L63", "L65", "L68", "L76", "L78", "L83",
            "L91"),
    /** Shows wherever a hold is entered again. */
    L3_REENTRY_DOES_NOT_COUNT("L44", "L72"),
    L4_BUSY_IS_CALLED_UNREACHABLE,
    L5_CANCELLING_DOES_NOT_WITHDRAW("L34"),
    L6_A_REPEAT_IS_A_NEW_GRANT,
    /** Shows wherever the store cannot renew. */
    L7_ONLY_THE_FIRST_RENEWAL_EXTENDS("L27", "L29", "L30", "L47"),
    /** Shows wherever a deadline passes, or has passed. */
    L8_THE_DEADLINE_IS_TOO_LATE("L17", "L24", "L30", "L32"),
    /** Shows wherever a client waits for a TTL to pass. */
    L9_DEAD_HOLDERS_STAY("L17", "L24", "L29", "L30", "L45", "L58", "L84"),
    /** Shows wherever a loss has to be noticed. */
    L10_RENEWALS_OF_LOST_LOCKS_SUCCEED("L20", "L21", "L42", "L44", "L47", "L48"),
    /** Shows wherever the old holder of a lost lock closes its hold. */
    L11_RELEASES_WHOEVER_HOLDS("L21", "L48", "L56", "L70", "L75"),
    /** Shows wherever a single remaining waiter must be woken. */
    L12_A_LONE_WAITER_IS_NOT_WOKEN(
            "L1", "L2", "L25", "L33", "L34", "L41", "L43", "L58", "L60", "L64", "L65", "L75", "L83", "L84", "L91"),
    L13_A_LEAVING_WAITER_KEEPS_ITS_WAKE_UP,
    L14_IGNORES_CASE,
    L15_ACCEPTS_ANY_NAME,
    /** Shows wherever the store is out of reach. */
    L16_UNREACHABLE_IS_CALLED_BUSY("L29", "L32"),
    L16_A_STORE_THAT_HANGS_IS_WAITED_FOR,
    /** Shows wherever closing a client must release its locks. */
    L17_CLOSE_DOES_NOTHING("L46", "L66"),
    /** As a store that ends the client's session. */
    L17_THE_BACKEND_FREES_ITS_LOCKS_AT_ITS_CLOSE,
    /** Shows wherever a lock is asked for right after its release. */
    L18_A_RELEASED_LOCK_RESTS_A_WHILE("L16", "L25", "L34", "L64", "L72", "L79", "L82"),
    L19_RENEWS_AFTER_RELEASE,
    L20_CALL_DOES_NOT_MIND_A_LOSS,
    L21_ANYBODY_MAY_UNLOCK("L78", "L82"),
    L22_THE_SHORTEST_TTL_ENDS_THE_QUEUE,
    /** The repeat is the same as that of L6. */
    L23_A_REPEAT_HOLDS_TWICE("L6"),
    L24_CHECK_KNOWS_ONLY_WHAT_IT_WAS_TOLD,
    L25_A_RELEASE_WAKES_ALL,
    L26_HAND_OVER_HAS_NO_BOUND,
    L27_RENEWS_NO_MORE_THAN_FIVE,
    L28_A_DEAD_STORE_HAS_NO_NAME,
    L29_NO_ANSWER_IS_A_LOSS,
    /** Without further requests the client does not notice that the store is unreachable. */
    L30_A_FAILURE_ENDS_THE_ASKING("L16", "L29"),
    L31_THE_TTL_IS_FORCED_INTO_ITS_RANGE,
    L32_THE_ROUND_TRIP_IS_NOT_TOLD,
    L33_LAST_COME_FIRST_SERVED,
    L33_FAIR_IS_NOT_REFUSED,
    /** Shows also in the tests with their own store, fair or not. */
    L34_A_FAIR_CLIENT_RESTS("L16"),
    /** Shows wherever locks that were acquired together are acquired again. */
    L40_WHAT_WAS_TAKEN_TOGETHER_STAYS("L41", "L42"),
    /** The names are swapped by it. */
    L41_THREE_ARE_TAKEN_BACKWARDS("L40", "L42"),
    L42_NOBODY_IS_TOLD_OF_A_LOSS_OF_SEVERAL,
    /** Without a lock there is no loss. */
    L43_EVERYBODY_LEADS("L44", "L91"),
    L44_A_LEADER_IS_NOT_INTERRUPTED,
    L45_NOBODY_EVER_WAITS,
    /** The address of a leader is found by its prefix. */
    L46_THE_LIST_IGNORES_THE_PREFIX("L91"),
    L91_THE_LIST_OMITS_NAMES_WITH_A_PORT,
    /** Readers, writers and leases are released in the same way. */
    L47_A_FORCED_RELEASE_IS_IMMEDIATE("L74", "L75"),
    /** Readers, writers and leases are released in the same way. */
    L48_AN_IMMEDIATE_RELEASE_DOES_NOTHING("L74", "L75"),
    L49_FREE_LOCKS_ARE_HELD_BY_NOBODY("L45", "L47", "L73", "L74", "L75"),
    /** Readers and writers are in two queues. */
    L50_READERS_DO_NOT_SEE_WRITERS("L51", "L52", "L53", "L54", "L55", "L56", "L73", "L74", "L77", "L82", "L85", "L86"),
    L51_EACH_READER_HAS_A_TOKEN_OF_ITS_OWN("L56", "L73", "L85"),
    L52_READERS_OVERTAKE_WRITERS("L53", "L54", "L55"),
    /** Shows wherever a reader waits. */
    L53_A_WAITING_READER_IS_NOT_WOKEN("L50", "L51", "L52", "L55", "L74", "L85", "L86"),
    L54_DEAD_READERS_STAY,
    /** Shows wherever a writer stops waiting. */
    L55_A_WRITER_THAT_GIVES_UP_STAYS("L50", "L51", "L56", "L82", "L85"),
    L56_RENEWALS_OF_LOST_READERS_SUCCEED("L74"),
    L57_ONE_PERMIT_MORE("L58"),
    L58_A_PERMIT_THAT_IS_GIVEN_UP_STAYS("L57"),
    L59_PERMITS_ARE_FORCED_INTO_THEIR_RANGE,
    L60_A_THREAD_RUNS_UNTIL_THE_CLIENT_IS_CLOSED,
    L61_AS_LOCK_IGNORES_INTERRUPTS("L82"),
    /** Shows wherever a lock must stay taken although nobody renews it. */
    L62_THE_STORE_DOES_NOT_HEAR_OF_LEASES("L65", "L66", "L68", "L69", "L70", "L75"),
    /** Shows wherever a client waits for a lease to end. */
    L63_A_LEASE_NEVER_ENDS("L62"),
    /** Shows wherever a closed lease is acquired again. */
    L64_A_LEASE_CANNOT_BE_CLOSED_EARLY("L65", "L68", "L75", "L78", "L83"),
    /** The store gets the same request for an extension. */
    L65_A_CLOSED_HOLD_FREES_THE_LOCK("L66", "L68", "L69", "L70", "L71"),
    L66_A_CLOSED_CLIENT_FREES_ITS_LOCKS,
    /** Shows wherever the times of a lease matter. */
    L67_A_LEASE_IS_FORCED_INTO_ITS_RANGE("L62", "L65", "L66", "L71", "L75"),
    L68_THE_STORE_DOES_NOT_HEAR_OF_LATER_ENDS,
    L69_AN_UNANSWERED_EXTENSION_COUNTS,
    L70_EXTENSIONS_OF_LOST_LOCKS_SUCCEED("L75"),
    L71_AN_EXTENSION_DROPS_THE_MINIMUM_TIME,
    L72_NOBODY_WAITS_FOR_A_RELEASE,
    L73_ONLY_THE_FIRST_READER_IS_SHOWN("L74"),
    L74_A_FORCED_RELEASE_DOES_NOTHING("L47", "L75"),
    L75_POLLS_FIND_NO_LOSS,
    L76_THE_HOLD_OUTLASTS_THE_UNLOCK("L78"),
    /** Shows wherever two clients share a read-write lock. */
    L77_EACH_CLIENT_HAS_ITS_OWN_READ_WRITE_LOCK(
            "L17", "L50", "L51", "L52", "L53", "L54", "L55", "L56", "L73", "L74", "L85"),
    L78_LOCK_HIDES_THE_END_OF_A_LEASE,
    L79_UNLOCK_DOES_NOT_WAIT,
    L81_THE_STORE_GETS_ONLY_THE_WAIT,
    L82_THE_COUNT_STOPS_AT_ONE,
    L83_EACH_LEASED_WAITER_TRIES_THE_STORE_FIRST("L89"),
    L84_A_LONG_QUEUE_RESERVES_THE_LOCK_FOR_EACH_WAITER,
    L85_READERS_AND_WRITERS_IGNORE_THEIR_LEASES,
    L86_EACH_WAITER_TRIES_THE_STORE_FIRST,
    L87_SHORT_LEASES_OVERTAKE("L88"),
    L88_NEWCOMERS_OVERTAKE("L33", "L87"),
    /** The client is fair. */
    L89_EACH_LEASED_WAITER_HAS_A_REQUEST("L26", "L83"),
    L90_A_REFUSED_TRY_STAYS_QUEUED,
    L92_A_RESTART_FORGETS_THE_LOCKS("L29", "L30"),
    L93_A_RESTARTED_STORE_SAYS_BUSY;

    private final String mayShowIn;

    LockFault(String... mayShowIn) {
        this.mayShowIn = String.join(" ", mayShowIn);
    }

    /** Other rules that may fail because of this fault. */
    Set<String> mayShowIn() {
        return Set.of(mayShowIn.split(" "));
    }

    /** The number of the rule that it breaks. */
    String rule() {
        return name().substring(0, name().indexOf('_'));
    }
}
