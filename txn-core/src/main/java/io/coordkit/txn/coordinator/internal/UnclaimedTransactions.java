package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.logging.Runbook;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnRecord;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The abandoned transactions that this coordinator does not claim, because it lacks one of their participants. A
 * coordinator that has all of them can then take over without an operator.
 *
 * <p>Meanwhile the known branches get the decision. That needs no claim, because a decision never changes. If no other
 * coordinator takes over, this one claims the transaction after all, and so marks it for an operator. Thread-safe.
 */
final class UnclaimedTransactions {
    private static final Logger log = LoggerFactory.getLogger(UnclaimedTransactions.class);
    private static final Duration MAX_WAIT = Duration.ofHours(1);

    /** Other coordinators look for abandoned transactions at each renewal of their leases. */
    private static final int MIN_RENEWALS = 6;

    private final CoordinatorRuntime runtime;
    private final Duration wait;
    private final Map<Key, Left> left = new ConcurrentHashMap<>();

    /** The transactions with a missing participant that the current search has met. */
    private final Map<Key, TxnRecord> met = new ConcurrentHashMap<>();

    /** An operator's retry raises the epoch, so the wait begins again. */
    private record Key(String gid, long epoch) {}

    private record Left(long sinceNanos, SecondPhase ofKnownBranches) {}

    /** Waits for about as long as a participant that does not answer would be called. */
    UnclaimedTransactions(CoordinatorRuntime runtime) {
        this.runtime = runtime;
        Duration attempts = runtime.retry().max().multipliedBy(runtime.maxAttempts());
        Duration least = runtime.membership().renewalInterval().multipliedBy(MIN_RENEWALS);
        this.wait = Collections.max(List.of(least, Collections.min(List.of(attempts, MAX_WAIT))));
    }

    boolean lacksParticipantOf(TxnRecord transaction) {
        return transaction.branches().stream().anyMatch(this::isMissing);
    }

    /** No coordinator has the participant that stands for an operator, so there is nothing to wait for. */
    private boolean isMissing(TxnBranch branch) {
        return !runtime.participants().containsKey(branch.participant())
                && !branch.participant().equals(TxnEntry.OPERATOR);
    }

    /** Whether to claim an abandoned transaction now. Does not use the log. */
    boolean isWanted(TxnRecord abandoned) {
        if (!lacksParticipantOf(abandoned)) {
            return true;
        }
        Key key = new Key(abandoned.gid(), abandoned.epoch());
        met.put(key, abandoned);
        Left known = left.get(key);
        return known != null && runtime.since(known.sinceNanos()).compareTo(wait) >= 0;
    }

    /** Call this when {@link #isWanted} has seen all abandoned transactions. Searches must not overlap. */
    void searchEnded() {
        left.forEach((key, known) -> {
            if (!met.containsKey(key)) {
                known.ofKnownBranches().stop();
            }
        });
        left.keySet().retainAll(met.keySet());
        met.keySet().removeAll(left.keySet());
        met.forEach((key, transaction) -> left.put(key, leave(transaction)));
        met.clear();
    }

    private Left leave(TxnRecord transaction) {
        log.warn(
                "Transaction {}: left to another coordinator, because the participants {} are not registered here. It"
                        + " needs attention if none takes it over within {} s. {}",
                transaction.gid(),
                transaction.branches().stream()
                        .filter(this::isMissing)
                        .map(TxnBranch::participant)
                        .distinct()
                        .toList(),
                wait.toSeconds(),
                Runbook.UNFINISHED_TRANSACTION.see());
        TxnRecord known = new TxnRecord(
                transaction.gid(),
                transaction.state(),
                transaction.reason(),
                transaction.epoch(),
                transaction.coordinator(),
                transaction.deadline(),
                transaction.branches().stream()
                        .filter(branch -> !isMissing(branch))
                        .toList());
        SecondPhase phase = new SecondPhase(known, "", false, runtime, () -> {}, () -> {}, ended -> {});
        phase.startAt(2); // participants count deaths only for retries
        return new Left(runtime.nanoTime(), phase);
    }
}
