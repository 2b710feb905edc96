package io.coordkit.txn.coordinator.internal;

import io.coordkit.txn.spi.TxnBranch;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Follows the first attempt to commit some branches of one transaction. Thread-safe. */
final class FirstCommits {
    private final List<TxnBranch> awaited;
    private final Map<String, Boolean> acknowledged = new ConcurrentHashMap<>();
    private final AtomicInteger unanswered;
    private final CompletableFuture<Boolean> answered = new CompletableFuture<>();

    FirstCommits(List<TxnBranch> awaited) {
        this.awaited = awaited;
        this.unanswered = new AtomicInteger(awaited.size());
    }

    boolean isEmpty() {
        return awaited.isEmpty();
    }

    /** Notes the result of any attempt of any branch. */
    void attempted(TxnBranch branch, boolean isDone) {
        if (awaited.contains(branch)
                && acknowledged.put(branch.id(), isDone) == null
                && unanswered.decrementAndGet() == 0) {
            answered.complete(true);
        }
    }

    /** Completes when each awaited branch has acknowledged its first attempt, or that attempt has failed. */
    CompletableFuture<Boolean> answered() {
        return answered;
    }

    /** The participants of the awaited branches that have not acknowledged. */
    List<String> uncommitted() {
        return awaited.stream()
                .filter(branch -> !acknowledged.getOrDefault(branch.id(), false))
                .map(TxnBranch::participant)
                .toList();
    }
}
