package io.coordkit.lock.redlock;

import io.coordkit.BackendUnreachableException;
import io.coordkit.lock.LockStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The vote of one node for a lock, as operators see it.
 *
 * @param node the number of the node, from 0
 */
record NodeVote(int node, String candidate, long value, Duration left, int waiters, boolean revoked) {
    /** The number of values that the script {@code admin-inspect.lua} returns for each lock. */
    private static final int VALUES = 3;

    /**
     * Returns the votes for one lock that agree with most other votes.
     *
     * @param replies the replies of {@code admin-inspect.lua}, by the number of the node
     * @param lock the position of the lock in these replies, from 0
     */
    static List<NodeVote> leading(Map<Integer, List<Object>> replies, int lock) {
        return replies.entrySet().stream()
                .flatMap(reply ->
                        of(reply.getKey(), reply.getValue().subList(lock * VALUES, (lock + 1) * VALUES)).stream())
                .collect(Collectors.groupingBy(vote -> vote.candidate + " " + vote.value))
                .values()
                .stream()
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of());
    }

    private static Optional<NodeVote> of(int node, List<Object> reply) {
        String text = String.valueOf(reply.get(0));
        if (text.equals("-")) {
            return Optional.empty();
        }
        boolean revoked = text.startsWith("!");
        String[] parts = text.substring(revoked ? 1 : 0).split(" ", 3);
        return Optional.of(new NodeVote(
                node,
                parts[0],
                Long.parseLong(parts[1]),
                Duration.ofMillis(Math.max(0, Long.parseLong(String.valueOf(reply.get(1))))),
                Integer.parseInt(String.valueOf(reply.get(2))),
                revoked));
    }

    /**
     * Combines the leading votes for a lock into its status. The lock stays held as long as a quorum of the nodes has
     * an unexpired vote, so its remaining time is calculated from the votes.
     *
     * @param silent the number of nodes that did not answer
     * @return empty if the lock is free
     * @throws BackendUnreachableException if only the silent nodes know whether the lock is held
     */
    static Optional<LockStatus> status(String name, List<NodeVote> votes, int quorum, int silent) {
        if (votes.isEmpty() || votes.size() + silent < quorum) {
            return Optional.empty();
        }
        NodeVote any = votes.get(0);
        if (votes.size() < quorum) {
            throw new BackendUnreachableException(
                    any.candidate + " has " + votes.size() + " votes for '" + name + "', " + quorum
                            + " are needed, and " + silent + " nodes did not answer",
                    null);
        }
        return Optional.of(status(name, votes, quorum));
    }

    /** Returns the status of a lock, on the assumption that it is held. */
    static LockStatus status(String name, List<NodeVote> votes, int quorum) {
        NodeVote any = votes.get(0);
        return new LockStatus(
                name,
                any.candidate,
                any.value,
                Optional.of(Instant.EPOCH.plus(any.value, ChronoUnit.MICROS)),
                votes.stream()
                        .map(NodeVote::left)
                        .sorted(Comparator.reverseOrder())
                        .skip(quorum - 1)
                        .findFirst(),
                votes.stream().mapToInt(NodeVote::waiters).max().orElse(0),
                votes.stream().filter(NodeVote::revoked).count() >= quorum);
    }
}
