package io.coordkit.lock.redlock;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.lock.LockPage;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.redis.internal.RedisFailure;
import io.coordkit.redis.internal.ScanStep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;

/**
 * Shows and releases locks for operators. Each call asks all nodes in parallel, and the answer of a quorum counts.
 * Thread-safe.
 */
final class RedlockAdmin implements AdminBackend {
    /** Longer than the usual node timeout, because these calls are about many locks. */
    private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(4);

    private final RedlockLockBackend backend;
    private final int quorum;

    RedlockAdmin(RedlockLockBackend backend) {
        this.backend = backend;
        this.quorum = backend.nodes().size() / 2 + 1;
    }

    @Override
    public CompletionStage<Optional<LockStatus>> inspect(String name) {
        return fromNodes(node -> node.status(List.of(name)), backend.options().nodeTimeout())
                .thenApply(replies -> NodeVote.status(name, NodeVote.leading(replies, 0), quorum, silent(replies)));
    }

    private int silent(Map<Integer, ?> replies) {
        return backend.nodes().size() - replies.size();
    }

    @Override
    public CompletionStage<LockPage> page(String prefix, String after, int limit) {
        int nodes = backend.nodes().size();
        RedlockScan scan = RedlockScan.parse(after, nodes);
        CompletableFuture<ScanStep> names = backend.nodes().get(scan.node()).names(prefix, scan.position(), limit);
        return SharedTimer.failAfter(PAGE_TIMEOUT, names)
                .handle((step, failure) -> failure == null
                        ? new ScanStep(step.keys(), scan.next(step.next(), nodes))
                        : new ScanStep(List.of(), scan.withoutNode(nodes)))
                .thenCompose(step -> holders(step.keys(), scan).thenApply(found -> new LockPage(found, step.next())));
    }

    /** Includes the locks that are held if silent nodes have voted for them. Their remaining time is unknown. */
    private CompletableFuture<List<LockStatus>> holders(List<String> names, RedlockScan scan) {
        if (names.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return fromNodes(node -> node.status(names), PAGE_TIMEOUT).thenApply(replies -> {
            List<LockStatus> found = new ArrayList<>();
            for (int lock = 0; lock < names.size(); lock++) {
                List<NodeVote> votes = NodeVote.leading(replies, lock);
                if (votes.size() + silent(replies) >= quorum && !scan.hasShown(votes)) {
                    found.add(NodeVote.status(names.get(lock), votes, quorum));
                }
            }
            return found;
        });
    }

    @Override
    public CompletionStage<List<String>> list(String prefix, int limit) {
        // The first attempt does not wait long for a dead node. The second has time to scan many other keys.
        return fromNodes(node -> node.names(prefix), backend.options().nodeTimeout())
                .exceptionallyCompose(tooFew -> fromNodes(node -> node.names(prefix), PAGE_TIMEOUT))
                .thenApply(all -> {
                    Map<String, Integer> nodes = new HashMap<>();
                    for (Set<String> names : all.values()) {
                        names.forEach(name -> nodes.merge(name, 1, Integer::sum));
                    }
                    return nodes.entrySet().stream()
                            .filter(each -> each.getValue() >= quorum)
                            .map(Map.Entry::getKey)
                            .limit(limit)
                            .toList();
                });
    }

    @Override
    public CompletionStage<Boolean> revoke(LockStatus holder, String reason) {
        return byMajority(node -> node.revoke(RedlockKeys.of(holder.name()), holder.holder(), reason));
    }

    @Override
    public CompletionStage<Boolean> delete(LockStatus holder) {
        return byMajority(node -> node.abandon(RedlockKeys.of(holder.name()), holder.holder()));
    }

    /**
     * Asks all nodes, and returns the answers that arrive in time by the number of the node. Fails if fewer than a
     * quorum have answered.
     */
    private <T> CompletableFuture<Map<Integer, T>> fromNodes(
            Function<RedlockNode, CompletableFuture<T>> question, Duration timeout) {
        Map<Integer, T> answers = new ConcurrentHashMap<>();
        Queue<String> silent = new ConcurrentLinkedQueue<>();
        CompletableFuture<?>[] asked = new CompletableFuture<?>[backend.nodes().size()];
        for (int i = 0; i < asked.length; i++) {
            int number = i;
            RedlockNode node = backend.nodes().get(number);
            asked[number] = SharedTimer.failAfter(timeout, question.apply(node).copy())
                    .thenAccept(answer -> answers.put(number, answer))
                    .exceptionally(failure -> {
                        silent.add(node + ": " + RedisFailure.reason(failure));
                        return null;
                    });
        }
        return CompletableFuture.allOf(asked).thenApply(done -> {
            if (answers.size() < quorum) {
                throw new BackendUnreachableException(
                        "fewer than " + quorum + " nodes answered: " + String.join("; ", silent), null);
            }
            return answers;
        });
    }

    /**
     * Calls all nodes. Returns whether a quorum of them had voted for the given lock holder and carried out the call.
     */
    private CompletionStage<Boolean> byMajority(Function<RedlockNode, CompletableFuture<List<Object>>> act) {
        QuorumCount quorumCount = new QuorumCount(backend.nodes().size());
        for (RedlockNode node : backend.nodes()) {
            var _ = backend.withTimeout(act.apply(node)).whenComplete((reply, failure) -> {
                if (failure != null) {
                    quorumCount.unknown(node, RedisFailure.reason(failure));
                } else if (((Number) reply.get(0)).intValue() == 1) {
                    quorumCount.done();
                } else {
                    quorumCount.refused(node, "it has not voted for that holder");
                }
            });
        }
        return quorumCount.verdict().thenApply(Optional::isEmpty);
    }
}
