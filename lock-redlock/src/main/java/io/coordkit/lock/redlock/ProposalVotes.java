package io.coordkit.lock.redlock;

import io.coordkit.redis.internal.RedisFailure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Counts the answers of the nodes to one proposal of a lock request. It completes as soon as the missing answers cannot
 * change the outcome.
 *
 * <p>All counted votes are for the same value, because votes for different values do not add up to a quorum.
 * Thread-safe.
 */
final class ProposalVotes {
    private final List<RedlockNode> nodes;
    private final @Nullable NodeAnswer[] answers;
    private final CompletableFuture<ProposalOutcome> outcome = new CompletableFuture<>();

    ProposalVotes(List<RedlockNode> nodes) {
        this.nodes = nodes;
        this.answers = new NodeAnswer[nodes.size()];
    }

    /** Completes with the outcome as soon as it is certain. */
    CompletableFuture<ProposalOutcome> outcome() {
        return outcome;
    }

    void count(int node, NodeAnswer answer) {
        Optional<ProposalOutcome> decided;
        synchronized (this) {
            answers[node] = answer;
            decided = decide();
        }
        decided.ifPresent(outcome::complete);
    }

    /** Whether the node has voted, or may have voted although its answer is unknown. */
    synchronized boolean mayHaveVoted(int node) {
        NodeAnswer answer = answers[node];
        return answer == null || answer instanceof NodeAnswer.Voted || answer instanceof NodeAnswer.Absent;
    }

    private Optional<ProposalOutcome> decide() {
        int quorum = answers.length / 2 + 1;
        int votes = 0;
        int free = 0;
        int out = 0;
        long highWater = 0;
        boolean forbidden = false;
        List<String> absent = new ArrayList<>();
        Map<String, List<NodeAnswer.Taken>> taken = new HashMap<>();
        for (int i = 0; i < answers.length; i++) {
            NodeAnswer answer = answers[i];
            if (answer == null) {
                out++;
            } else if (answer instanceof NodeAnswer.Voted) {
                votes++;
            } else if (answer instanceof NodeAnswer.TooLow low) {
                free++;
                highWater = Math.max(highWater, low.highWater());
            } else if (answer instanceof NodeAnswer.Taken by) {
                taken.computeIfAbsent(by.holder(), holder -> new ArrayList<>()).add(by);
            } else if (answer instanceof NodeAnswer.Absent one) {
                absent.add(nodes.get(i) + ": " + one.why());
                forbidden |= RedisFailure.isRefusedKey(one.why());
            }
        }
        if (votes >= quorum) {
            return Optional.of(new ProposalOutcome.Won());
        }
        if (absent.size() > answers.length - quorum) {
            return Optional.of(new ProposalOutcome.NoQuorum(
                    "fewer than " + quorum + " of " + answers.length + " nodes can vote: " + String.join("; ", absent),
                    forbidden));
        }
        for (List<NodeAnswer.Taken> votesOfOne : taken.values()) {
            if (votesOfOne.size() >= quorum) {
                return Optional.of(new ProposalOutcome.Held(votesOfOne.stream()
                        .map(NodeAnswer.Taken::left)
                        .max(Comparator.naturalOrder())
                        .orElseThrow()));
            }
        }
        if (votes + out >= quorum) {
            return Optional.empty();
        }
        if (votes + free >= quorum) {
            return Optional.of(new ProposalOutcome.Outbid(highWater));
        }
        return out > 0 ? Optional.empty() : Optional.of(new ProposalOutcome.Split());
    }
}
