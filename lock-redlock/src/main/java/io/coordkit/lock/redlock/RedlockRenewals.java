package io.coordkit.lock.redlock;

import io.coordkit.lock.spi.Renewal;
import io.coordkit.redis.internal.RedisFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Renews a batch of locks with one call to each node. The result for a lock is available as soon as it is certain,
 * without a wait for the remaining nodes.
 *
 * <p>A holder needs votes of a quorum, so some nodes may not have voted for it. They were unavailable or had voted
 * for another request. Each renewal asks these nodes to vote too. So a holder soon has the votes of all nodes, and
 * keeps the lock if one of them fails.
 *
 * <p>Such a new vote counts at once. This is safe, because no other request can have had a quorum since the last
 * renewal. Until the holder's votes expire, the nodes with these votes vote for no other request. Nodes that have lost
 * their votes do not vote at all.
 *
 * <p>A node whose vote has disappeared, for example because an operator deleted it, is asked again only if a quorum
 * has renewed. So a lock that an operator has deleted on a quorum of the nodes does not return. The new vote counts
 * from the next renewal on.
 */
final class RedlockRenewals {
    private final RedlockLockBackend backend;
    private final List<Entry> batch;

    /** A lock request and the result of its renewal so far. */
    private record Entry(RedlockRequest request, QuorumCount quorumCount) {}

    RedlockRenewals(RedlockLockBackend backend, List<RedlockRequest> due) {
        this.backend = backend;
        this.batch = due.stream()
                .map(request ->
                        new Entry(request, new QuorumCount(backend.nodes().size())))
                .toList();
    }

    /** Sends the renewals to all nodes. The results are in the order of the batch. */
    List<CompletionStage<Renewal>> send() {
        List<CompletableFuture<List<Entry>>> missing = new ArrayList<>();
        for (int i = 0; i < backend.nodes().size(); i++) {
            int node = i;
            List<RedlockRequest> all = requests(batch);
            missing.add(backend.withTimeout(
                            renewAndVote(node, all, request -> !request.isAbandoned() && !request.hasVoteOf(node)))
                    .handle((reply, failure) -> count(node, reply, failure)));
        }
        var _ = CompletableFuture.allOf(missing.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> {
                    for (int i = 0; i < missing.size(); i++) {
                        voteAgain(i, missing.get(i).join());
                    }
                });
        return batch.stream()
                .map(entry -> entry.quorumCount().renewal(entry.request().ttl()))
                .toList();
    }

    /** Counts the answers of one node. Returns the requests for which this node has no vote any more. */
    private List<Entry> count(int index, @Nullable List<Object> reply, @Nullable Throwable failure) {
        RedlockNode node = backend.nodes().get(index);
        List<Entry> missing = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            Entry entry = batch.get(i);
            Vote vote = count(entry.quorumCount(), node, reply, i + 1, failure);
            if (vote == Vote.KEPT) {
                entry.request().votedBy(index, entry.request().granted());
            } else if (vote == Vote.MISSING) {
                missing.add(entry);
            }
        }
        return missing;
    }

    /** What a node has reported about its vote for a holder. */
    enum Vote {
        KEPT,
        MISSING,
        /** The node has not answered, must not vote, or has another vote. */
        UNAVAILABLE
    }

    /**
     * Counts a node's answer for one lock.
     *
     * @param reply of the script {@code renew.lua} or {@code keep.lua}; null if the call has failed
     * @param position where the reply has the answer for this lock
     */
    static Vote count(
            QuorumCount quorumCount,
            RedlockNode node,
            @Nullable List<Object> reply,
            int position,
            @Nullable Throwable failure) {
        if (reply == null) {
            quorumCount.unknown(node, failure == null ? RedisFailure.SILENCE : RedisFailure.reason(failure));
        } else if (NodeAnswer.code(reply) != 1) {
            quorumCount.refused(node, NodeAnswer.refusal(reply));
        } else if (reply.get(position) instanceof String reason) {
            quorumCount.refused(node, "it was released by force: " + reason);
        } else if (NodeAnswer.number(reply, position) == 1) {
            quorumCount.done();
            return Vote.KEPT;
        } else if (NodeAnswer.number(reply, position) == 2) {
            quorumCount.refused(node, "it has voted for another holder");
        } else {
            quorumCount.refused(node, "its vote is gone: expired, deleted or lost in a restart");
            return Vote.MISSING;
        }
        return Vote.UNAVAILABLE;
    }

    private void voteAgain(int node, List<Entry> missing) {
        List<RedlockRequest> again = missing.stream()
                .filter(entry -> entry.quorumCount().hasMajority())
                .map(Entry::request)
                .filter(request -> !request.isAbandoned())
                .toList();
        if (!again.isEmpty()) {
            var _ = renewAndVote(node, again, request -> true);
        }
    }

    /**
     * Renews the votes of one node, and asks it to vote for the selected requests. A request may end during this call,
     * and the node may then vote after the release. So the votes for ended requests are released again.
     *
     * @param votes selects the requests for which the node should vote if the lock is free
     */
    private CompletableFuture<List<Object>> renewAndVote(
            int index, List<RedlockRequest> requests, Predicate<RedlockRequest> votes) {
        RedlockNode node = backend.nodes().get(index);
        Set<RedlockRequest> voting = requests.stream().filter(votes).collect(Collectors.toSet());
        return node.renew(requests, voting::contains)
                .whenComplete((reply, failure) -> voting.stream()
                        .filter(RedlockRequest::isAbandoned)
                        .forEach(request -> {
                            var _ = node.abandon(request.keys(), request.id());
                        }));
    }

    private static List<RedlockRequest> requests(List<Entry> entries) {
        return entries.stream().map(Entry::request).toList();
    }
}
