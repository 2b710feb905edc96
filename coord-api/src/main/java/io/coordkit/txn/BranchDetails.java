package io.coordkit.txn;

import io.coordkit.txn.spi.Operation;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One branch as a {@link BranchAdmin} has read it, without its request and its result. Immutable. Applications should
 * not implement this interface.
 */
public interface BranchDetails {
    /** The gid, a slash and the branch's number, such as {@code order-17/1}. */
    String id();

    /** The global id of the transaction. */
    String gid();

    /** The participant's own name. */
    String participant();

    /** The deadline of the transaction. */
    Instant deadline();

    /** One of {@code open}, {@code stopped}, {@code confirmed} and {@code cancelled}. */
    String state();

    /** The call that is being repeated or is stopped; empty if there is none. */
    Optional<Operation> call();

    /** Changes with everything that could make an operator's check wrong. A failed repeat does not change it. */
    String revision();

    /** Why the branch needs attention; empty if it needs none. */
    String problem();

    /** What an operator should do, as sentences that end with their commands. */
    List<String> advice();

    /** Why the last repeat of the confirm or the cancel has failed, or a settled result was refused; or empty. */
    String lastError();

    /** The idempotency keys that the outside service may have got, by names such as {@code try}. */
    Map<String, String> keys();

    /** The last 20 actions of operators and late successes, one line for each, oldest first. */
    List<String> history();

    /** Whether {@link BranchAdmin#stop} fits the branch. */
    boolean canStop();

    /** Whether {@link BranchAdmin#retry} fits the branch. */
    boolean canRetry();

    /** Whether the call can be settled in this way. */
    boolean canSettle(boolean tookEffect);

    /** Whether settling the call accepts a result. That holds only for a try whose answer is not stored. */
    boolean takesResult();
}
