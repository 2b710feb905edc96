package io.coordkit.txn;

import io.coordkit.txn.spi.Operation;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The details of one branch, as a {@link BranchAdmin} has read them for an operator. A branch is one participant's part
 * of a transaction. The details do not include the branch's request or its result. Immutable. Applications should not
 * implement this interface.
 */
public interface BranchDetails {
    /** The gid, a slash and the branch's number, such as {@code order-17/1}. */
    String id();

    /** The global ID of the transaction. */
    String gid();

    /** The participant's own name. */
    String participant();

    /** The deadline of the transaction. */
    Instant deadline();

    /** One of {@code open}, {@code stopped}, {@code confirmed} and {@code cancelled}. */
    String state();

    /** The call that is being retried or is stopped; empty if there is none. */
    Optional<Operation> call();

    /**
     * Identifies the state that these details show. Pass it to the methods of {@link BranchAdmin}, which do nothing if
     * the branch has changed in the meantime. Another failed attempt of the same call does not count as a change.
     */
    String revision();

    /** Why the branch needs attention; empty if it needs none. */
    String problem();

    /** Advice for an operator. Each entry says what to do, and ends with the command for it if there is one. */
    List<String> advice();

    /**
     * The last error of this branch; empty if there is none. It says why the last retry of the confirm or cancel
     * failed, or why a result that an operator entered was rejected.
     */
    String lastError();

    /**
     * The idempotency keys that may have been sent to the external service, so that an operator can look the calls up
     * there. Each entry maps the name of a call, such as {@code try}, to its key.
     */
    Map<String, String> keys();

    /**
     * The last 20 events of this branch, one line for each, oldest first. An event is an action of an operator, or the
     * late success of a call that an operator had already resolved, that is, marked as done manually.
     */
    List<String> history();

    /**
     * The children in a call chain that have not acknowledged the end of this branch, or still await it. Each entry maps
     * the ID of a child's branch to its participant. {@link BranchAdmin#show} reads them, and lists do not. Those that
     * have acknowledged are in the {@link #history}.
     */
    Map<String, String> children();

    /** Whether the branch's current state allows {@link BranchAdmin#stop}. */
    boolean canStop();

    /** Whether the branch's current state allows {@link BranchAdmin#retry}. */
    boolean canRetry();

    /** Whether {@link BranchAdmin} can settle the branch's call with the given value of {@code tookEffect}. */
    boolean canSettle(boolean tookEffect);

    /**
     * Whether an operator can supply a result when resolving the call. This is so only for a try whose answer is not
     * stored.
     */
    boolean takesResult();
}
