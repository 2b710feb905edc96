package io.coordkit.lock.redlock;

import java.time.Duration;
import java.util.List;

/**
 * The answer of one node (an independent Redis server) to a lock request. The request proposes a value to all nodes and
 * gets the lock if a quorum votes for it.
 */
sealed interface NodeAnswer {

    /** The node has voted for this lock request and this value. */
    record Voted() implements NodeAnswer {}

    /**
     * The node has already voted for another lock request.
     *
     * @param holder the ID of that request and its value
     * @param left the time until that vote expires if it is not renewed
     */
    record Taken(String holder, Duration left) implements NodeAnswer {}

    /**
     * The lock is free on this node, but the node accepts only values above {@code highWater}, the highest value that
     * it has voted for.
     */
    record TooLow(long highWater) implements NodeAnswer {}

    /**
     * The node did not answer, or it must not vote at the moment.
     *
     * @param why the reason
     */
    record Absent(String why) implements NodeAnswer {}

    /** Converts a reply of the script {@code vote.lua}. */
    static NodeAnswer of(List<Object> reply) {
        return switch (code(reply)) {
            case 1 -> new Voted();
            case 0 -> new Taken(text(reply, 1), Duration.ofMillis(Math.max(0, number(reply, 2))));
            case 2 -> new TooLow(number(reply, 1));
            default -> new Absent(refusal(reply));
        };
    }

    static int code(List<Object> reply) {
        return ((Number) reply.get(0)).intValue();
    }

    /** Converts a refusal from the script {@code fitness.lua} to a text that says why the node must not vote. */
    static String refusal(List<Object> reply) {
        return switch (code(reply)) {
            case 3 ->
                "it is new, restarted or flushed, and may have lost votes. So it does not vote for another "
                        + (number(reply, 1) + 999) / 1000 + " s; coordkit.locks.max-ttl sets this wait";
            case 4 ->
                "it was set up for " + text(reply, 2) + " nodes with a max TTL of "
                        + Duration.ofMillis(number(reply, 1));
            default -> "it gave an unknown answer: " + reply;
        };
    }

    private static String text(List<Object> reply, int index) {
        return String.valueOf(reply.get(index));
    }

    static long number(List<Object> reply, int index) {
        return Long.parseLong(text(reply, index));
    }
}
