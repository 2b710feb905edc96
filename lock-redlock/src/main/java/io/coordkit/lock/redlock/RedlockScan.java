package io.coordkit.lock.redlock;

import io.coordkit.BackendUnreachableException;
import io.coordkit.lock.internal.LockPages;
import io.coordkit.redis.internal.ScanPosition;
import java.math.BigInteger;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How far the listing of all locks has come. No single node knows all locks. But a held lock has the votes of a
 * quorum, so it is enough to scan one node more than can lack its vote. A lock appears with the first scanned node
 * that has voted for it.
 *
 * @param scanned has a bit for each node that was scanned to its end
 * @param node the number of the node that is being scanned, from 0
 */
record RedlockScan(BigInteger scanned, int node, ScanPosition position) {
    private static final Pattern FORM = Pattern.compile("([0-9a-f]{1,64})/([0-9]{1,3})/(.*)");

    /** Parses a result of {@link #next}. An empty text is the beginning. */
    static RedlockScan parse(String text, int nodes) {
        Matcher parts = FORM.matcher(text.isEmpty() ? "0/0/" : text);
        if (!parts.matches() || Integer.parseInt(parts.group(2)) >= nodes) {
            throw LockPages.unknownCursor(text);
        }
        return new RedlockScan(
                new BigInteger(parts.group(1), 16),
                Integer.parseInt(parts.group(2)),
                ScanPosition.parse(parts.group(3)));
    }

    /** Whether the lock with these votes was on an earlier page. */
    boolean hasShown(List<NodeVote> votes) {
        return votes.stream().anyMatch(vote -> scanned.testBit(vote.node()));
    }

    /** Returns the following state as text, given the node's next position. Empty at the end. */
    String next(String atNode, int nodes) {
        if (!atNode.isEmpty()) {
            return scanned.toString(16) + "/" + node + "/" + atNode;
        }
        BigInteger done = scanned.setBit(node);
        return done.bitCount() > nodes / 2 ? "" : following(done, nodes);
    }

    /** Returns the following state if the node does not answer. Locks that it has shown then appear again. */
    String withoutNode(int nodes) {
        return following(scanned, nodes);
    }

    private String following(BigInteger done, int nodes) {
        if (done.bitCount() + nodes - (node + 1) <= nodes / 2) {
            throw new BackendUnreachableException("fewer than " + (nodes / 2 + 1) + " nodes listed their locks", null);
        }
        return done.toString(16) + "/" + (node + 1) + "/";
    }
}
