package io.coordkit.txn.spi;

import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Stores the decisions of coordinators. A log accepts only one decision for each gid (global transaction ID). Every
 * reader finds the same decision, after any crash. A transaction is in the log from its decision on, and there is no
 * record of its beginning. An abort stays in the log at least until the transaction's deadline, so that no commit can
 * follow it.
 *
 * <p>Several coordinators can share a log. Each coordinator has a lease. While the lease lasts, no other coordinator
 * takes over its transactions.
 *
 * <p>All times are by the log's own clock, so coordinators need no synchronized clocks.
 *
 * <p>Implementations must be thread-safe. Calls block until the store has answered. They are never made on threads that
 * users may interrupt. Unless a method says otherwise, a {@link TxnException} means that the result is unknown: the
 * call may have taken effect or not.
 */
public interface TxnLog extends AutoCloseable {
    /** The longest note that a log must keep, in characters. */
    int MAX_NOTE = 1_000;

    /**
     * Gives a new lease to the coordinator of that name. If a coordinator was started earlier under the same name, that
     * one loses its lease at once. Others can then claim its transactions, and it cannot renew its lease.
     *
     * @param name 1 to 64 printable ASCII characters
     */
    CoordinatorLease join(String name, Duration lease);

    /**
     * Renews the lease for the given time from now, even if it had already ended. Transactions that other coordinators
     * have claimed in the meantime stay with those coordinators.
     *
     * @param coordinator the coordinator's ID, from {@link CoordinatorLease#coordinator}
     * @return the new lease; empty if the coordinator has left, or if another coordinator was started under the same
     *     name
     */
    Optional<CoordinatorLease> renew(String coordinator, Duration lease);

    /** Ends the coordinator's lease at once and for good, so that other coordinators can claim its transactions. */
    void leave(String coordinator);

    /**
     * Writes the decision, unless the gid is already decided. A commit is written only before the transaction's
     * deadline. After the deadline, the log writes an abort instead. An abort without branches is finished at once. The
     * decision is durable when this method returns.
     *
     * @return the entry in the log, written by this call or an earlier one
     * @throws TxnException if the outcome is unknown. To learn what is decided, call this method again, with either
     *     decision
     */
    TxnRecord decide(TxnProposal proposal);

    /**
     * Does the same as {@link #decide(TxnProposal)}, with further facts such as the trace. A log that overrides this
     * method stores them if this call writes the decision. If the log writes an abort although a commit was proposed,
     * for example after the deadline, it adds the cause of the abort to the facts. The default implementation ignores
     * the facts.
     */
    default TxnRecord decide(TxnProposal proposal, TxnFacts facts) {
        return decide(proposal);
    }

    /**
     * Starts {@link #decide(TxnProposal, TxnFacts)} and returns at once. This default implementation runs the call on a
     * thread of {@code blocking}. A log that has its own writer thread can override this method, and needs no thread of
     * {@code blocking} then.
     *
     * <p>Coordinators call this method, and not {@code decide}, on the thread of the transaction's caller. So it must
     * not block. Stages that depend on the answer may run on the log's own thread, so they must not block or use the
     * log.
     */
    default CompletionStage<TxnRecord> decideAsync(TxnProposal proposal, TxnFacts facts, Executor blocking) {
        return CompletableFuture.supplyAsync(() -> decide(proposal, facts), blocking);
    }

    /**
     * Checks whether a decision about these branches is too large for the log. Coordinators ask this before they call a
     * participant. If such a decision is proposed nevertheless, the log writes an abort without branches instead. Does
     * not block.
     *
     * @return the size and the limit, in a sentence. Empty if the decision is small enough, or if the log notices the
     *     size only when it writes
     */
    default Optional<String> tooLarge(List<TxnBranch> branches) {
        return Optional.empty();
    }

    /**
     * Answers a participant that asks for an outcome. An undecided transaction is aborted in two cases: if its deadline
     * has passed, or if its coordinator has no lease. This abort is written in the same way as by
     * {@link #decide(TxnProposal)}.
     *
     * @param abort a proposal to abort, with the deadline and the coordinator that the participant got with the try
     * @return the entry in the log. Empty if the transaction may still be decided; nothing was written then
     */
    Optional<TxnRecord> resolve(TxnProposal abort);

    /**
     * Records that every branch has acknowledged the decision. Ignores transactions that are finished or not in the
     * log. The record need not be durable. If it is lost, the branches are confirmed or cancelled once more, and the
     * transaction is finished again.
     */
    void finish(List<String> gids);

    /**
     * Returns the complete entry of a transaction; empty if the transaction is not decided.
     *
     * @throws UnreadableEntryException if the entry's format is unknown or the entry is damaged
     */
    Optional<TxnRecord> find(String gid);

    /**
     * Returns the facts that were stored with the decision; empty if the transaction is not decided. This default
     * implementation returns {@link TxnFacts#NONE} for every decided transaction.
     */
    default Optional<TxnFacts> facts(String gid) {
        return status(gid).map(decided -> TxnFacts.NONE);
    }

    /** The state of a transaction; empty if it is not decided. */
    Optional<TxnStatus> status(String gid);

    /**
     * Returns the unfinished transactions, oldest first, including those with an unreadable entry.
     *
     * @param limit the greatest number of transactions to return, 1 or greater
     */
    List<TxnStatus> unfinished(int limit);

    /**
     * Returns the transactions in these states that were decided at least {@code minAge} ago, oldest first. The result
     * includes transactions with an unreadable entry.
     *
     * @param limit the greatest number of transactions to return, 1 or greater
     */
    List<TxnStatus> list(Set<TxnState> states, Duration minAge, int limit);

    /**
     * Marks an unfinished transaction for an operator. The transaction stays unfinished. Until the mark is removed, no
     * coordinator can claim the transaction, and it is not purged.
     *
     * @param note what is wrong, in a few sentences; cut to {@value #MAX_NOTE} characters
     */
    void needAttention(String gid, String note);

    /**
     * Removes the mark that {@link #needAttention} has set, and hands the transaction to the coordinator. As with a
     * claim, the epoch of the transaction rises by one.
     *
     * @return the transaction; empty if it has no such mark
     */
    Optional<TxnRecord> retry(String gid, String coordinator);

    /**
     * Records that an operator has ended an unfinished transaction, although not every branch has acknowledged the
     * decision. Removes the mark that {@link #needAttention} has set.
     *
     * @param note why the operator has ended it; cut to {@value #MAX_NOTE} characters
     */
    void finishByHand(String gid, String note);

    /**
     * Deletes finished transactions that were decided at least {@code retention} ago and are past their deadline. Also
     * deletes coordinators whose lease ended at least that long ago.
     *
     * <p>A committed transaction that an operator has ended manually is never deleted. Some of its participants may
     * still ask for the outcome. Without the entry, they would be told to cancel.
     *
     * @param limit the greatest number of transactions to delete, 1 or greater
     * @return how many transactions were deleted
     */
    int purge(Duration retention, int limit);

    /**
     * Hands unfinished transactions to this coordinator if their own coordinator has no lease. Each claim durably
     * raises the epoch of the transaction by one, so that participants refuse the former coordinator. Transactions with
     * an unreadable entry stay as they are, with a warning.
     *
     * @param limit the greatest number of transactions to claim, 1 or greater
     * @return the claimed transactions. The list is empty only if none can be claimed now. To claim all, repeat the
     *     call until the list is empty
     */
    List<TxnRecord> claim(String coordinator, int limit);

    /**
     * Does the same as {@link #claim(String, int)} for transactions of one kind only, so that coordinators of several
     * kinds can share a log.
     *
     * <p>This default implementation claims transactions of every kind. So if a log does not store kinds, only
     * coordinators of one kind can share it.
     *
     * @param kind as in {@link TxnFacts#kind}; empty to claim only transactions without a kind
     * @param withoutKind tells whether to claim a given transaction without a kind. It must not use the log
     */
    default List<TxnRecord> claim(String coordinator, String kind, Predicate<TxnRecord> withoutKind, int limit) {
        return claim(coordinator, limit);
    }

    /** Returns the current time by the log's clock. */
    Instant now();

    /** Closes what this log has opened itself, such as connections. Objects that it was given stay open. Idempotent. */
    @Override
    void close();
}
