package io.coordkit.lock.redlock;

import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.lock.redlock.RedlockRenewals.Vote;
import io.coordkit.lock.spi.Renewal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Sets how long the nodes keep their votes for one lock request. Thread-safe.
 *
 * <p>The calls to each node have rising numbers, and the node ignores a call that is not newer than the last one. A
 * call only changes a vote that exists, and is only sent to a node that has confirmed its vote. Such a node rejects a
 * late copy of the proposal. So no sequence of late calls can take a lock for the time of a lease.
 *
 * <p>When a quorum has kept the lock, the nodes without a vote are asked for one, which lasts one TTL. A second call
 * then extends it. So a lease that is extended survives the restart of one node after the other.
 */
final class RedlockLease {
    private static final Backoff RETRIES = Backoff.forFailures(Duration.ofMillis(100), Duration.ofSeconds(2));
    /** The number of a call that only asks for the vote. */
    private static final long POLL = 0;

    private final RedlockLockBackend backend;
    /** For each node, the number of the latest call. */
    private final long[] numbers;

    private long rounds;

    RedlockLease(RedlockLockBackend backend) {
        this.backend = backend;
        this.numbers = new long[backend.nodes().size()];
    }

    /** Completes as soon as it is certain whether a quorum keeps the lock for this time. */
    CompletionStage<Renewal> keepFor(RedlockRequest request, Duration time) {
        Round round = new Round(request, time, nextRound());
        QuorumCount quorumCount = new QuorumCount(numbers.length);
        for (int i = 0; i < numbers.length; i++) {
            int node = i;
            var _ = round.keep(node, quorumCount).thenAcceptBoth(quorumCount.verdict(), (vote, refusal) -> {
                if (vote == Vote.MISSING && refusal.isEmpty()) {
                    round.restore(node);
                }
            });
        }
        return quorumCount.renewal(time);
    }

    /**
     * Completes with the reasons if so many nodes have no valid vote for this request that it has lost its quorum. A
     * node that must not vote, for example after a restart, counts as silent. It gives the lock to no other request
     * until the lease is over.
     */
    CompletionStage<Optional<String>> poll(RedlockRequest request) {
        QuorumCount quorumCount = new QuorumCount(numbers.length);
        for (int i = 0; i < numbers.length; i++) {
            RedlockNode node = backend.nodes().get(i);
            var _ = backend.withTimeout(node.keep(request.keys(), request.vote(), POLL, request.ttl()))
                    .whenComplete((reply, failure) -> {
                        if (reply != null && NodeAnswer.code(reply) != 1) {
                            quorumCount.unknown(node, NodeAnswer.refusal(reply));
                        } else {
                            RedlockRenewals.count(quorumCount, node, reply, 1, failure);
                        }
                    });
        }
        return quorumCount.verdict();
    }

    /**
     * Retries a failed release on a node that may keep a lease. The lock client stops as soon as a quorum has
     * answered. But if two holders each left a vote on another node, no request would get a quorum until one ends.
     */
    void ensureRelease(RedlockRequest request, int node, CompletableFuture<?> release) {
        if (wasCalled(node)) {
            repeatIfFailed(request, backend.nodes().get(node), release, backend.now(), 1);
        }
    }

    private void repeatIfFailed(
            RedlockRequest request, RedlockNode node, CompletableFuture<?> release, long began, int attempt) {
        var _ = release.whenComplete((reply, failure) -> {
            if (failure != null) {
                SharedTimer.after(RETRIES.after(attempt), () -> repeat(request, node, began, attempt + 1));
            }
        });
    }

    private void repeat(RedlockRequest request, RedlockNode node, long began, int attempt) {
        if (!backend.isClosed()
                && backend.now() - began < backend.options().maxTtl().toNanos()) {
            repeatIfFailed(
                    request, node, backend.releasing(node.abandon(request.keys(), request.id())), began, attempt);
        }
    }

    private synchronized boolean wasCalled(int node) {
        return numbers[node] > 0;
    }

    private synchronized long nextRound() {
        return ++rounds;
    }

    /** Returns the number for a call, or 0 if a later round has begun, whose calls must have higher numbers. */
    private synchronized long nextNumber(long round, int node, long above) {
        if (round != rounds) {
            return 0;
        }
        numbers[node] = Math.max(numbers[node], above) + 1;
        return numbers[node];
    }

    /** The calls to the nodes for one call of {@link #keepFor}. */
    private final class Round {
        private final RedlockRequest request;
        private final long value;
        private final String vote;
        private final Duration time;
        private final long round;

        Round(RedlockRequest request, Duration time, long round) {
            this.request = request;
            this.value = request.granted();
            this.vote = request.vote();
            this.time = time;
            this.round = round;
        }

        CompletableFuture<Vote> keep(int index, QuorumCount quorumCount) {
            RedlockNode node = backend.nodes().get(index);
            if (!request.hasVoteOf(index)) {
                quorumCount.refused(node, "it has not voted for this holder");
                return CompletableFuture.completedFuture(Vote.MISSING);
            }
            return backend.withTimeout(node.keep(request.keys(), vote, nextNumber(round, index, 0), time))
                    .handle((reply, failure) -> RedlockRenewals.count(quorumCount, node, reply, 1, failure));
        }

        /** The request may end during this call, and the node may vote after the release. It is then released again. */
        void restore(int index) {
            if (request.isAbandoned()) {
                return;
            }
            RedlockNode node = backend.nodes().get(index);
            var _ = backend.releasing(node.restore(request.keys(), vote, request.ttlMillis())
                    .thenCompose(reply -> request.isAbandoned()
                            ? node.abandon(request.keys(), request.id())
                            : keepRestored(index, reply)));
        }

        private CompletableFuture<List<Object>> keepRestored(int index, List<Object> reply) {
            if (NodeAnswer.code(reply) != 1) {
                return CompletableFuture.completedFuture(reply);
            }
            request.votedBy(index, value);
            long number = nextNumber(round, index, NodeAnswer.number(reply, 1));
            return number == 0
                    ? CompletableFuture.completedFuture(reply)
                    : backend.nodes().get(index).keep(request.keys(), vote, number, time);
        }
    }
}
