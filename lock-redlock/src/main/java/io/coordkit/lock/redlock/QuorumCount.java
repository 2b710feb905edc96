package io.coordkit.lock.redlock;

import io.coordkit.BackendUnreachableException;
import io.coordkit.lock.spi.Renewal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Counts the nodes that have carried out a call, until it is certain whether they form a quorum. Thread-safe.
 */
final class QuorumCount {
    private final int nodes;
    private final int quorum;
    private final CompletableFuture<Optional<String>> verdict = new CompletableFuture<>();
    private final List<String> reasons = new ArrayList<>();
    private int done;
    private int refused;
    private int unknown;

    QuorumCount(int nodes) {
        this.nodes = nodes;
        this.quorum = nodes / 2 + 1;
    }

    /**
     * Completes as soon as the result is certain. The value is empty if a quorum has carried out the call. If so many
     * nodes have refused that no quorum is possible, the value contains their reasons. The future fails if it remains
     * unknown whether a quorum has carried out the call.
     */
    CompletableFuture<Optional<String>> verdict() {
        return verdict;
    }

    /** Returns the {@linkplain #verdict verdict} on a call that keeps a lock for this time. */
    CompletionStage<Renewal> renewal(Duration time) {
        return verdict.thenApply(
                refusal -> refusal.<Renewal>map(Renewal.Gone::new).orElseGet(() -> new Renewal.Extended(time)));
    }

    /** Whether a quorum of the nodes has already carried out the call. */
    synchronized boolean hasMajority() {
        return done >= quorum;
    }

    void done() {
        synchronized (this) {
            done++;
        }
        settle();
    }

    void refused(RedlockNode node, String why) {
        synchronized (this) {
            refused++;
            reasons.add(node + ": " + why);
        }
        settle();
    }

    /** Counts a node that did not answer. It may have carried out the call nevertheless. */
    void unknown(RedlockNode node, String why) {
        synchronized (this) {
            unknown++;
            reasons.add(node + ": " + why);
        }
        settle();
    }

    private void settle() {
        boolean impossible;
        boolean complete;
        String why;
        synchronized (this) {
            impossible = nodes - refused < quorum;
            complete = done + refused + unknown == nodes;
            why = done + " of " + nodes + " nodes have agreed, " + quorum + " are needed; "
                    + String.join("; ", reasons);
        }
        if (hasMajority()) {
            verdict.complete(Optional.empty());
        } else if (impossible) {
            verdict.complete(Optional.of(why));
        } else if (complete) {
            verdict.completeExceptionally(new BackendUnreachableException(why, null));
        }
    }
}
