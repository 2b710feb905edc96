package io.coordkit.txn.coordinator.internal;

import io.coordkit.txn.spi.TxnBranch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The order in which the branches of a two-phase commit prepare. An enlisted participant locks its rows while it
 * prepares, and keeps the locks until the decision. So parallel prepares lock rows in no fixed order. A database of the
 * coordinator has taken its locks in the body, and never waits for its turn. Immutable.
 *
 * @param isEnlisted whether the branch belongs to an enlisted participant of a two-phase commit
 * @param isSequential whether the enlisted participants prepare one after the other
 */
public record PrepareOrder(Predicate<TxnBranch> isEnlisted, boolean isSequential) {
    /** For branches that keep no locks after their vote, as in TCC. */
    static final PrepareOrder NONE = new PrepareOrder(branch -> false, false);

    /**
     * Why a vote is probably missing at the deadline.
     *
     * @param cause for the abort's reason, which callers may show to customers
     * @param remedy for the application's log
     */
    record LockWait(String cause, String remedy) {}

    /** Divides the branches into queues. The queues run in parallel, and the branches of a queue one after the other. */
    List<List<TxnBranch>> queues(List<TxnBranch> branches) {
        List<List<TxnBranch>> queues = new ArrayList<>();
        List<TxnBranch> sequence = new ArrayList<>();
        for (TxnBranch branch : branches) {
            if (isSequential && isEnlisted.test(branch)) {
                sequence.add(branch);
            } else {
                queues.add(List.of(branch));
            }
        }
        if (!sequence.isEmpty()) {
            queues.add(sequence);
        }
        return queues;
    }

    /** Returns the likely cause of a timeout, if the transaction's own locks may have kept a participant waiting. */
    Optional<LockWait> lockWait(List<TxnBranch> branches, List<MissingVote> missing) {
        List<String> enlisted =
                branches.stream().filter(isEnlisted).map(TxnBranch::participant).toList();
        List<String> waiting = missing.stream()
                .filter(vote -> vote.mayWaitForLock() && isEnlisted.test(vote.branch()))
                .map(vote -> vote.branch().participant())
                .distinct()
                .toList();
        if (waiting.isEmpty() || enlisted.size() < 2) {
            return Optional.empty();
        }
        return Optional.of(waiting.stream()
                .filter(participant -> enlisted.indexOf(participant) != enlisted.lastIndexOf(participant))
                .findFirst()
                .map(PrepareOrder::ownLock)
                .orElseGet(this::deadlock));
    }

    private static LockWait ownLock(String participant) {
        return new LockWait(
                "two branches of participant '" + participant + "' need the same row",
                "Enlist that participant once, with all its changes in one request");
    }

    private LockWait deadlock() {
        return new LockWait(
                "a locked row, or a deadlock with a transaction that locks rows in another order",
                isSequential
                        ? "Make all transactions enlist their participants in the same order, and call prepareInOrder()"
                        : "Participants prepare in parallel. Call prepareInOrder(), and enlist them in the same order"
                                + " in all transactions");
    }
}
